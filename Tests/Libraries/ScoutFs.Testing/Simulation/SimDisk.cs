using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Simulation;

/// <summary>How fast a simulated disk is.</summary>
/// <param name="MinTicks">Least time of an operation, unit 100 ns.</param>
/// <param name="MaxTicks">Usual longest time; each operation draws its own, so that they overtake each other.</param>
/// <param name="SlowPerMille">Share of operations that take a hundred times as long, in thousandths.</param>
public readonly record struct SimLatency(long MinTicks, long MaxTicks, int SlowPerMille)
{
    /// <summary>A disk of 50 to 250 µs, which now and then takes up to 25 ms.</summary>
    public static SimLatency Usual => new(500, 2500, 10);

    /// <summary>A disk array with 2 ms of latency and 400 MiB/s.</summary>
    public static SimLatency San => new(20_000, 21_000, 0) { BytesPerSecond = 400 << 20 };

    /// <summary>The bandwidth that all reads and writes share, in order of arrival; 0 for no limit.</summary>
    public long BytesPerSecond { get; init; }

    /// <summary>A disk of 5 to 200 ms, which now and then takes 20 s.</summary>
    public static SimLatency Slow => new(50_000, 2_000_000, 5);
}

/// <summary>Where writes to a simulated disk are until they are flushed.</summary>
public enum SimCache
{
    /// <summary>In one cache for all views.</summary>
    Shared,

    /// <summary>In a cache of each view: what happens to its flushes is nothing to the others.</summary>
    OfEachView,

    /// <summary>Nowhere: the disk has one cache for all, and everybody writes past it.</summary>
    WrittenThrough,
}

/// <summary>A disk in memory that loses, tears, delays and refuses as real disks do, as a seed decides.</summary>
/// <remarks>
/// <para>Fault model, which is a contract in both directions: what is not listed does not happen.</para>
/// <para>1. Writes are volatile when they complete. A flush makes durable every write that had completed when the flush
/// was called, once the flush completes. Reads see completed writes, durable or not.</para>
/// <para>2. When the power goes, each write that is not durable, completed or not, is kept, lost or torn, independently
/// of all others; of overlapping ones, either may come out on top. Durable bytes survive. A torn write leaves any
/// subset of its pieces of <see cref="AtomicBytes"/>, often just its front. <see cref="WholePage"/> is written whole or
/// not at all even so: the format has one super block of 4096 bytes and no second copy of it.</para>
/// <para>3. After the power went, operations never complete: the program that waits for them is gone, too. Views
/// opened before stay dead; views opened after <see cref="SimFaults.Restore"/> find what survived.</para>
/// <para>4. An operation that fails (<see cref="FsError.Io"/>) may have written all, nothing or pieces; what it has
/// written is volatile. Failed reads leave anything in the buffer.</para>
/// <para>5. A flush that fails makes nothing durable and may lose, wholly or in pieces, any completed write that is not
/// durable, whichever view it came from. Reads then see what is left, which is volatile still. Only the caller of that
/// flush is told; the next one succeeds as if nothing were missing. A flush that succeeds while another is under way
/// that will fail makes nothing durable either. Both hold for the views that share a <see cref="Cache"/>.</para>
/// <para>6. A fenced view completes everything with an error; a view whose node died completes nothing. Its writes
/// under way have reached the disk, or never will: nothing of it changes the disk after the call.</para>
/// <para>7. With a latency, operations complete in any order; a write takes effect when it completes, a read sees the
/// disk of when it completes. Without, they complete at once.</para>
/// <para>8. Each page of a discarded range holds rubbish, zeros or what was there, from the call on and also after the
/// power went, until it is written again. Until the discard completes it takes whatever is written to the range. One
/// that fails may have done the same. Writes from before it that are not durable may come back.</para>
/// <para>9. Never: silent corruption, misdirected writes, writes lost though all flushes after them succeeded.</para>
/// <para>Any number of nodes may open views of one disk. Contents are shared between forks, so that a fork costs next
/// to nothing and a disk costs only what was written. One thread at a time, all views and forks together.</para>
/// </remarks>
public sealed class SimDisk
{
    private static readonly SimPage Rubbish = new([.. Enumerable.Repeat((byte)0xdb, SimPage.SizeBytes)], 0);

    private readonly SimScheduler? _scheduler;
    private readonly SimLatency? _latency;
    private long _busyUntilTicks;
    private readonly Prng _prng;
    private readonly List<SimWrite> _pending = [];

    // Who waits for a flush that will fail.
    private readonly List<SimDiskView> _failing = [];
    private SparsePages _durable;
    private SparsePages _current;
    private long _completions;

    /// <summary>Creates a disk of zeros.</summary>
    /// <param name="name">Name for messages and traces.</param>
    /// <param name="sizeBytes">A multiple of 4096.</param>
    /// <param name="faults">Power supply, shared with other disks; null: one of its own.</param>
    /// <param name="scheduler">World that the disk is in; null: operations complete at once.</param>
    /// <param name="latency">Speed, where there is a scheduler; null: operations complete at once.</param>
    /// <param name="seed">Decides latencies.</param>
    public SimDisk(
        string name,
        long sizeBytes,
        SimFaults? faults = null,
        SimScheduler? scheduler = null,
        SimLatency? latency = null,
        ulong seed = 1)
        : this(name, sizeBytes, faults, scheduler, latency, seed, new SparsePages(sizeBytes / SimPage.SizeBytes))
    {
    }

    private SimDisk(
        string name,
        long sizeBytes,
        SimFaults? faults,
        SimScheduler? scheduler,
        SimLatency? latency,
        ulong seed,
        SparsePages contents)
    {
        Invariant.Require(sizeBytes >= 0 && sizeBytes % SimPage.SizeBytes == 0);
        Invariant.Require(latency is null || scheduler is not null);
        Name = name;
        SizeBytes = sizeBytes;
        Faults = faults ?? new SimFaults(seed);
        _scheduler = scheduler;
        _latency = latency;
        _prng = new Prng(seed).Fork(name);
        _durable = contents;
        _current = contents.Fork();
        Faults.Attach(this);
    }

    /// <summary>Name for messages and traces.</summary>
    public string Name { get; }

    /// <summary>Size in bytes.</summary>
    public long SizeBytes { get; }

    /// <summary>Power supply.</summary>
    public SimFaults Faults { get; }

    /// <summary>Pieces that are written whole or not at all: 512 or 4096 bytes.</summary>
    public int AtomicBytes { get; set; } = SimPage.SizeBytes;

    /// <summary>Number of a page that is never torn; null: none.</summary>
    public long? WholePage { get; set; }

    /// <summary>Whose writes a flush that fails may lose.</summary>
    public SimCache Cache { get; init; }

    /// <summary>Writes and flushes give <see cref="FsError.ReadOnly"/>.</summary>
    public bool IsReadOnly { get; set; }

    /// <summary>Writes that are not durable yet, completed or not.</summary>
    public int CountVolatile => _pending.Count;

    /// <summary>Changes whenever the power goes: views of an older epoch are dead.</summary>
    internal int Epoch { get; private set; }

    /// <summary>Opens the disk for one node.</summary>
    /// <param name="node">Name of the node, for messages and traces.</param>
    public SimDiskView Open(string node)
    {
        Invariant.Require(Faults.IsPowerOn);
        return new SimDiskView(this, node);
    }

    /// <summary>Copies the disk as it is, everything durable.</summary>
    /// <param name="faults">Power supply of the copy.</param>
    /// <param name="scheduler">World of the copy.</param>
    /// <param name="latency">Speed of the copy; null: operations complete at once.</param>
    /// <param name="seed">Decides latencies of the copy.</param>
    public SimDisk Fork(
        SimFaults? faults = null, SimScheduler? scheduler = null, SimLatency? latency = null, ulong seed = 1) =>
        new(Name, SizeBytes, faults, scheduler, latency, seed, _current.Fork())
        {
            AtomicBytes = AtomicBytes,
            WholePage = WholePage,
        };

    /// <summary>Copies the disk as a power cut would leave it now; the disk itself goes on.</summary>
    /// <param name="prng">Decides what is kept, lost and torn.</param>
    /// <param name="faults">Power supply of the copy.</param>
    /// <param name="scheduler">World of the copy, which completes operations at once.</param>
    public SimDisk ForkAfterCut(Prng prng, SimFaults? faults = null, SimScheduler? scheduler = null)
    {
        var contents = _durable.Fork();
        Survive(contents, prng);
        return new SimDisk(Name, SizeBytes, faults, scheduler, null, 1, contents)
        {
            AtomicBytes = AtomicBytes,
            WholePage = WholePage,
        };
    }

    internal void OnPowerLost(Prng prng)
    {
        Epoch++;
        Survive(_durable, prng);
        _pending.Clear();
        _failing.Clear();
        _current = _durable.Fork();
        _scheduler?.Trace(Name + " loses power", Epoch);
    }

    /// <summary>A view was fenced or its node died: its writes under way end one way or the other.</summary>
    internal void OnViewLost(SimDiskView view)
    {
        _ = _failing.RemoveAll(other => other == view);
        for (int i = _pending.Count - 1; i >= 0; i--)
        {
            var write = _pending[i];
            if (write.View != view || write.IsComplete)
                continue;
            if (_prng.NextInt32(2) == 0)
                _pending.RemoveAt(i);
            else
                Complete(write);
        }
    }

    internal ValueTask<FsError> ReadAsync(SimDiskView view, long offsetBytes, IReadOnlyList<Memory<byte>> buffers)
    {
        bool fails = Faults.Begin(SimIoKinds.Read);
        _scheduler?.Trace(Name + " read", offsetBytes);
        if (_latency is null)
            return new(Transfer(offsetBytes, buffers, fails));
        long bytes = buffers.Sum(static buffer => buffer.Length);
        return new(LaterAsync(view, () => Transfer(offsetBytes, buffers, fails), bytes, view.ReadsWhenFenced));
    }

    internal ValueTask<FsError> WriteAsync(
        SimDiskView view, long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers)
    {
        bool fails = Faults.Begin(SimIoKinds.Write);
        var write = new SimWrite(view, offsetBytes / SimPage.SizeBytes, Copy(offsetBytes, buffers));
        if (!fails)
            _pending.Add(write);
        _scheduler?.Trace(Name + " write", offsetBytes);
        Faults.OnStarted(SimIoKinds.Write);
        if (view.IsDead)
            return SimDiskView.NeverAsync();
        if (_latency is null)
            return new(EndWrite(write, fails));
        return new(LaterAsync(view, () => EndWrite(write, fails), buffers.Sum(static buffer => buffer.Length)));
    }

    internal ValueTask<FsError> FlushAsync(SimDiskView view)
    {
        bool fails = Faults.Begin(SimIoKinds.Flush);
        long upTo = _completions;
        _scheduler?.Trace(Name + " flush", upTo);
        Faults.OnStarted(SimIoKinds.Flush);
        if (view.IsDead)
            return SimDiskView.NeverAsync();
        if (fails)
            _failing.Add(view);
        if (_latency is null)
            return new(EndFlush(view, upTo, fails));
        return new(LaterAsync(view, () => EndFlush(view, upTo, fails)));
    }

    internal ValueTask<FsError> DiscardAsync(SimDiskView view, long offsetBytes, long byteCount)
    {
        var error = Faults.Begin(SimIoKinds.Discard) ? FsError.Io : FsError.None;
        _scheduler?.Trace(Name + " discard", offsetBytes);
        Discard(offsetBytes, byteCount);
        return _latency is null ? new(error) : new(LaterAsync(view, () =>
        {
            Discard(offsetBytes, byteCount);
            return error;
        }));
    }

    internal bool TryFindAllocated(long fromBytes, out long startBytes, out long endBytes)
    {
        startBytes = endBytes = SizeBytes;
        if (!_current.TryFindNext(fromBytes / SimPage.SizeBytes, out long page))
            return false;
        startBytes = page * SimPage.SizeBytes;
        while (_current.TryGet(page, out _))
            page++;
        endBytes = page * SimPage.SizeBytes;
        return true;
    }

    // A page that does not change is shared, so that a write which is retried for minutes takes no memory.
    private SimPage[] Copy(long offsetBytes, IReadOnlyList<ReadOnlyMemory<byte>> buffers)
    {
        var pages = new SimPage[buffers.Sum(static buffer => buffer.Length / SimPage.SizeBytes)];
        long first = offsetBytes / SimPage.SizeBytes;
        for (int i = 0, next = 0; i < buffers.Count; i++)
        {
            for (var rest = buffers[i].Span; rest.Length > 0; rest = rest[SimPage.SizeBytes..], next++)
            {
                var bytes = rest[..SimPage.SizeBytes];
                bool isSame = _current.TryGet(first + next, out var old) && bytes.SequenceEqual(old.Span);
                pages[next] = isSame ? old : SimPage.Of(bytes);
            }
        }

        return pages;
    }

    // What is durable and what is read may differ from then on. Pages that were never written stay zeros.
    private void Discard(long offsetBytes, long byteCount)
    {
        long end = (offsetBytes + byteCount) / SimPage.SizeBytes;
        foreach (var pages in new[] { _durable, _current })
        {
            for (long from = offsetBytes / SimPage.SizeBytes; pages.TryFindNext(from, out long page) && page < end;)
            {
                int draw = _prng.NextInt32(4);
                if (draw != 0)
                    pages.Set(page, draw == 1 ? default : Rubbish);
                from = page + 1;
            }
        }
    }

    private FsError Transfer(long offsetBytes, IReadOnlyList<Memory<byte>> buffers, bool fails)
    {
        long page = offsetBytes / SimPage.SizeBytes;
        for (int i = 0; i < buffers.Count; i++)
        {
            for (var rest = buffers[i].Span; rest.Length > 0; rest = rest[SimPage.SizeBytes..])
            {
                if (fails)
                    rest[..SimPage.SizeBytes].Fill(0xa5);
                else if (_current.TryGet(page, out var stored))
                    stored.Span.CopyTo(rest);
                else
                    rest[..SimPage.SizeBytes].Clear();
                page++;
            }
        }

        return fails ? FsError.Io : FsError.None;
    }

    private FsError EndWrite(SimWrite write, bool fails)
    {
        if (!fails)
        {
            Complete(write);
            return FsError.None;
        }

        // Whatever got through is volatile like any other write.
        foreach (var piece in write.Torn(_prng, AtomicBytes, WholePage, _current))
        {
            _pending.Add(piece);
            Complete(piece);
        }

        return FsError.Io;
    }

    private FsError EndFlush(SimDiskView view, long upTo, bool fails)
    {
        if (fails)
        {
            _ = _failing.Remove(view);
            LoseCompleted(Cache == SimCache.OfEachView ? view : null);
            view.FlushFailed?.Invoke();
            return FsError.Io;
        }

        if (Cache == SimCache.OfEachView ? _failing.Contains(view) : _failing.Count > 0)
            return FsError.None;
        _pending.Sort(SimWrite.ByCompletion);
        int count = 0;
        while (count < _pending.Count && _pending[count].IsComplete && _pending[count].Completion <= upTo)
            _pending[count++].Apply(_durable);
        _pending.RemoveRange(0, count);
        return FsError.None;
    }

    private void Complete(SimWrite write)
    {
        write.Completion = ++_completions;
        write.Apply(_current);
        if (Cache == SimCache.WrittenThrough && _pending.Remove(write))
            write.Apply(_durable);
    }

    // In order of completion: what is left looks as if the rest had never been written.
    private void LoseCompleted(SimDiskView? view)
    {
        _pending.Sort(SimWrite.ByCompletion);
        var writes = _pending.ToArray();
        _pending.Clear();
        _current = _durable.Fork();
        var (keptOf16, tornOf16) = DrawMood(_prng);
        foreach (var write in writes)
        {
            if (!write.IsComplete || (view is not null && write.View != view))
            {
                _pending.Add(write);
                if (write.IsComplete)
                    write.Apply(_current);
                continue;
            }

            foreach (var left in Left(write, _prng, keptOf16, tornOf16, _current))
            {
                left.Completion = write.Completion;
                left.Apply(_current);
                _pending.Add(left);
            }
        }
    }

    private void Survive(SparsePages contents, Prng prng)
    {
        var order = _pending.ToArray();
        for (int i = order.Length - 1; i > 0; i--)
        {
            int other = prng.NextInt32(i + 1);
            (order[i], order[other]) = (order[other], order[i]);
        }

        var (keptOf16, tornOf16) = DrawMood(prng);
        foreach (var write in order)
        {
            foreach (var left in Left(write, prng, keptOf16, tornOf16, contents))
                left.Apply(contents);
        }
    }

    // Each loss has its own mood: all or nothing of the cache was written, or some share of it.
    private static (int KeptOf16, int TornOf16) DrawMood(Prng prng)
    {
        int keptOf16 = prng.NextInt32(6) switch { 0 => 0, 1 => 16, _ => 1 + prng.NextInt32(15) };
        return (keptOf16, prng.NextInt32(2) == 0 ? 0 : 1 + prng.NextInt32(15));
    }

    private IEnumerable<SimWrite> Left(SimWrite write, Prng prng, int keptOf16, int tornOf16, SparsePages below)
    {
        if (prng.NextInt32(16) >= keptOf16)
            return [];
        return prng.NextInt32(16) >= tornOf16 ? [write] : write.Torn(prng, AtomicBytes, WholePage, below);
    }

    private Task<FsError> LaterAsync(SimDiskView view, Func<FsError> end, long bytes = 0, bool passesFence = false)
    {
        var latency = _latency!.Value;
        long stalled = view.StalledUntilTicks - _scheduler!.NowTicks;
        long ticks = latency.MinTicks + (long)_prng.NextUInt64((ulong)(latency.MaxTicks - latency.MinTicks + 1));
        if (_prng.NextInt32(1000) < latency.SlowPerMille)
            ticks *= 100;
        if (latency.BytesPerSecond > 0 && bytes > 0)
        {
            _busyUntilTicks = Math.Max(_busyUntilTicks, _scheduler.NowTicks)
                + (bytes * TimeSpan.TicksPerSecond / latency.BytesPerSecond);
            ticks += _busyUntilTicks - _scheduler.NowTicks;
        }

        var done = new TaskCompletionSource<FsError>(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = _scheduler.Schedule(Math.Max(Math.Max(ticks, stalled), 1), () =>
        {
            if (view.IsDead)
                return;
            _ = done.TrySetResult(view.Error != FsError.None && !passesFence ? view.Error : end());
        });
        return done.Task;
    }
}
