using System;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Threading;

namespace ScoutFs.Soak.Archive;

/// <summary>How a writer uses a file: who may do so at the same time follows from it.</summary>
internal enum Use
{
    /// <summary>Writes within the file.</summary>
    Write,

    /// <summary>Stores through a mapping.</summary>
    Store,

    /// <summary>Writes that make the kernel drop pages, and with them stores of the same moment.</summary>
    Direct,

    /// <summary>Changes the size, or which file has the name. Alone.</summary>
    Shape,
}

/// <summary>What a file must hold, in words of 8 bytes, and what happened to it. Part of the <see cref="Board"/>.
/// </summary>
/// <remarks>
/// A word that was written has the number of its change in the upper 40 bits, and in the lower ones a check that
/// depends on file and place. Zero is a hole, or behind the end.
/// </remarks>
internal sealed unsafe class FileModel
{
    /// <summary>No file is longer.</summary>
    public const int MaxBytes = 1 << 19;

    /// <summary>Room of a model on the board.</summary>
    public const long RoomBytes = HeadBytes + (4L * MaxBytes);

    private const int MaxWords = MaxBytes / sizeof(long);
    private const int CheckBits = 24;
    private const int CountEvents = 1000;
    private const long HeadBytes = 1 << 16;
    private const long EventsOffset = 1 << 10;

    private readonly Board _board;
    private readonly Head* _head;
    private readonly Event* _events;

    // By word: last change that is complete; the same, but synced; what was left by the last kill; last change to zero.
    private readonly long* _done;
    private readonly long* _synced;
    private readonly long* _zeroed;

    public FileModel(Board board, int index, byte* room)
    {
        _board = board;
        Index = index;
        Name = string.Create(CultureInfo.InvariantCulture, $"f{index}");
        _head = (Head*)room;
        _events = (Event*)(room + EventsOffset);
        _done = (long*)(room + HeadBytes);
        _synced = _done + MaxWords;
        Left = _synced + MaxWords;
        _zeroed = Left + MaxWords;
    }

    public int Index { get; }

    public string Name { get; }

    /// <summary>Longest size that it gets.</summary>
    public int CapacityBytes => Index % 3 == 0 ? MaxBytes : MaxBytes >> 3;

    /// <summary>Programs store into it through mappings. Then the agent refuses no writes: nobody would be told.
    /// </summary>
    public bool IsMapped => Index % 2 == 0;

    /// <summary>The agent never releases it. Only such files may grow by fallocate, which makes a new version without
    /// waiting for the contents of the old one.</summary>
    public bool IsKept => Index % 4 == 3;

    /// <summary>Changes when another file takes the name.</summary>
    public int Generation
    {
        get => Volatile.Read(ref _head->Generation);
        set => Volatile.Write(ref _head->Generation, value);
    }

    /// <summary>Size after the last change of it.</summary>
    public long SizeBytes
    {
        get => Volatile.Read(ref _head->SizeBytes);
        set => Volatile.Write(ref _head->SizeBytes, value);
    }

    /// <summary>Counts beginnings and ends of changes of the size; -1 while there is one.</summary>
    public long Shape => Volatile.Read(ref _head->Shapes) is var shapes && shapes % 2 == 0 ? shapes : -1;

    /// <summary>When the agent last refused data of this file.</summary>
    public long Refused
    {
        get => Volatile.Read(ref _head->Refused);
        set => Volatile.Write(ref _head->Refused, value);
    }

    /// <summary>By word, the change that the last kill left there.</summary>
    public long* Left { get; }

    /// <summary>By word, the newest change that is complete.</summary>
    public ReadOnlySpan<long> Done => new(_done, MaxWords);

    /// <summary>By word, the newest change that is safe.</summary>
    public ReadOnlySpan<long> Synced => new(_synced, MaxWords);

    /// <summary>Size that is safe, or -1 when it may be another one.</summary>
    public long SyncedSizeBytes => _head->SyncedShape == _head->Shapes ? _head->SyncedSize : -1;

    /// <summary>The change that wrote a word; 0: none.</summary>
    public static long ChangeOf(ulong word) => (long)(word >> CheckBits);

    /// <summary>Contents of a word.</summary>
    public ulong WordOf(long change, long index) => ((ulong)change << CheckBits) | CheckOf(index);

    /// <summary>Fills memory with words of a change.</summary>
    public void Fill(Span<ulong> words, long change, long firstIndex)
    {
        for (int i = 0; i < words.Length; i++)
            words[i] = WordOf(change, firstIndex + i);
    }

    /// <summary>Asks to use the file.</summary>
    /// <returns>False: others use it in a way that does not go together with this one.</returns>
    public bool TryEnter(Use use)
    {
        Lock();
        bool may = _head->Shapes % 2 == 0 && use switch
        {
            Use.Write => true,
            Use.Store => _head->Directs == 0,
            Use.Direct => _head->Stores == 0,
            _ => _head->Writes + _head->Stores + _head->Directs == 0,
        };
        if (may)
            Counter(use)++;
        Unlock();
        return may;
    }

    /// <summary>Ends a use.</summary>
    public void Leave(Use use)
    {
        Lock();
        Counter(use) += use == Use.Shape ? 1 : -1;
        Unlock();
    }

    /// <summary>Says before a change that words may become zero.</summary>
    public void BeginZero(long change, long fromBytes, long toBytes) =>
        new Span<long>(_zeroed, MaxWords)[(int)(fromBytes / 8)..(int)(toBytes / 8)].Fill(change);

    /// <summary>Says after a change that it is what words show now.</summary>
    public void Finish(long change, long fromBytes, long toBytes)
    {
        _board.End(change);
        for (long i = fromBytes / 8; i < toBytes / 8; i++)
        {
            if (_done[i] < change)
                _done[i] = change;
        }
    }

    /// <summary>Takes down what an fsync that begins now makes safe.</summary>
    public void BeginSync(SyncPoint point)
    {
        point.Shape = Shape;
        point.SizeBytes = SizeBytes;
        Done.CopyTo(point.Done);
        if (Shape != point.Shape)
            point.Shape = -1;
    }

    /// <summary>The fsync has succeeded.</summary>
    public void FinishSync(SyncPoint point)
    {
        Lock();
        for (int i = 0; i < MaxWords; i++)
            _synced[i] = Math.Max(_synced[i], point.Done[i]);
        if (point.Shape > _head->SyncedShape)
            (_head->SyncedShape, _head->SyncedSize) = (point.Shape, point.SizeBytes);
        Unlock();
    }

    /// <summary>Everything is safe: the volume was unmounted.</summary>
    public void SetAllSynced()
    {
        Done.CopyTo(new Span<long>(_synced, MaxWords));
        (_head->SyncedShape, _head->SyncedSize) = (_head->Shapes, _head->SizeBytes);
    }

    /// <summary>After a kill: what is there now is what must stay.</summary>
    public void SetLeft(ReadOnlySpan<ulong> words)
    {
        var left = new Span<long>(Left, MaxWords);
        left.Clear();
        for (int i = 0; i < words.Length; i++)
            left[i] = ChangeOf(words[i]);
        new Span<long>(_done, MaxWords).Clear();
        new Span<long>(_synced, MaxWords).Clear();
        new Span<long>(_zeroed, MaxWords).Clear();
        SizeBytes = words.Length * sizeof(ulong);
        (_head->SyncedShape, _head->SyncedSize) = (_head->Shapes, _head->SizeBytes);
        Generation++;
    }

    /// <summary>Finds the first word that nobody could have left there.</summary>
    /// <param name="words">What was read.</param>
    /// <param name="firstIndex">Where, in words.</param>
    /// <param name="least">Changes, by word, that had been made before.</param>
    /// <returns>Its index in the file, or -1.</returns>
    public long FindWrong(ReadOnlySpan<ulong> words, long firstIndex, ReadOnlySpan<long> least)
    {
        long epoch = _board.Epoch;
        long last = 0;
        long lastEnd = 0;
        for (int i = 0; i < words.Length; i++)
        {
            long index = firstIndex + i;
            ulong word = words[i];
            long change = ChangeOf(word);
            if (word != 0 && (uint)(word & ((1 << CheckBits) - 1)) != CheckOf(index))
                return index;
            if (Left[index] == change && least[i] <= epoch)
                continue;
            if (word == 0)
                change = Volatile.Read(ref _zeroed[index]);
            if (change <= epoch || change > _board.Now)
                return index;
            if (change != last)
                (last, lastEnd) = (change, _board.EndOf(change));
            if (lastEnd < least[i])
                return index;
        }

        return -1;
    }

    /// <summary>Who wrote a word, and when.</summary>
    public string Describe(ulong word, long index)
    {
        if (word == 0)
            return "zero";
        if ((uint)(word & ((1 << CheckBits) - 1)) != CheckOf(index))
            return $"{word:x16}, which nobody wrote there";
        long change = ChangeOf(word);
        return DescribeChange(change);
    }

    /// <summary>What must be at a place at least.</summary>
    public string DescribeLeast(long change, long index)
    {
        if (change > _board.Epoch)
            return DescribeChange(change);
        return Left[index] == 0 ? "zero since the last kill" : $"{DescribeChange(Left[index])}, left by the last kill";
    }

    /// <summary>Keeps an event that is complete.</summary>
    public void Note(Act act, long offset, long length, long version = 0, int error = 0) =>
        EndEvent(BeginEvent(act, offset, length, version: version), error);

    /// <summary>Keeps an event that begins.</summary>
    /// <returns>Its number.</returns>
    public long BeginEvent(Act act, long offset, long length, long change = 0, long version = 0)
    {
        long number = Interlocked.Increment(ref _head->CountEvents);
        _events[number % CountEvents] = new Event
        {
            TimeMs = Environment.TickCount64,
            Act = (short)act,
            Thread = Libc.ThreadId(),
            Offset = offset,
            Length = length,
            Change = change,
            Version = version,
            DurationMs = -1,
        };
        return number;
    }

    /// <summary>Says how an event ended.</summary>
    public void EndEvent(long number, int error)
    {
        var e = &_events[number % CountEvents];
        e->Error = (short)error;
        e->DurationMs = (int)(Environment.TickCount64 - e->TimeMs);
    }

    /// <summary>The last events, oldest first.</summary>
    public string Events(int count)
    {
        var text = new System.Text.StringBuilder();
        long last = _head->CountEvents;
        long now = Environment.TickCount64;
        for (long i = Math.Max(1, last - count + 1); i <= last; i++)
        {
            var e = _events[i % CountEvents];
            text.Append(CultureInfo.InvariantCulture, $"  {e.TimeMs - now,7} ms  thread {e.Thread}  {(Act)e.Act}");
            if (e.Length != 0)
                text.Append(CultureInfo.InvariantCulture, $" {e.Offset}+{e.Length}");
            if (e.Change != 0)
                text.Append(CultureInfo.InvariantCulture, $", change {e.Change}");
            if (e.Version != 0)
                text.Append(CultureInfo.InvariantCulture, $", version {e.Version}");
            if (e.Error != 0)
                text.Append(CultureInfo.InvariantCulture, $": {Marshal.GetPInvokeErrorMessage(e.Error)}");
            if (e.DurationMs is < 0 or > 10)
                text.Append(e.DurationMs < 0 ? ", not complete" : $", took {e.DurationMs} ms");
            text.Append('\n');
        }

        return text.ToString();
    }

    /// <summary>Nobody uses the file.</summary>
    public void Clear()
    {
        (_head->Locked, _head->Writes, _head->Stores, _head->Directs) = (0, 0, 0, 0);
        _head->Shapes += _head->Shapes % 2;
    }

    private string DescribeChange(long change)
    {
        for (long i = _head->CountEvents; i > 0 && i > _head->CountEvents - CountEvents; i--)
        {
            var e = _events[i % CountEvents];
            if (e.Change == change)
            {
                string state = e.DurationMs < 0 ? "not complete" : e.Error != 0 ? "failed" : "complete";
                return $"change {change} ({(Act)e.Act} {e.Offset}+{e.Length} by thread {e.Thread}, {state})";
            }
        }

        return $"change {change}";
    }

    private uint CheckOf(long index)
    {
        ulong mixed = ((ulong)index + ((ulong)(Index + 1) << 32)) * 0x9E3779B97F4A7C15;
        return (uint)(mixed >> (64 - CheckBits)) | 1;
    }

    private ref long Counter(Use use)
    {
        switch (use)
        {
            case Use.Write: return ref _head->Writes;
            case Use.Store: return ref _head->Stores;
            case Use.Direct: return ref _head->Directs;
            default: return ref _head->Shapes;
        }
    }

    private void Lock()
    {
        var wait = default(SpinWait);
        while (Interlocked.CompareExchange(ref _head->Locked, 1, 0) != 0)
            wait.SpinOnce();
    }

    private void Unlock() => Volatile.Write(ref _head->Locked, 0);

    /// <summary>What an fsync makes safe.</summary>
    public sealed class SyncPoint
    {
        public long[] Done { get; } = new long[MaxWords];

        public long Shape { get; set; }

        public long SizeBytes { get; set; }
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Head
    {
        public int Locked;
        public int Generation;
        public long Writes;
        public long Stores;
        public long Directs;

        // Odd while there is one.
        public long Shapes;
        public long SizeBytes;
        public long SyncedShape;
        public long SyncedSize;
        public long Refused;
        public long CountEvents;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Event
    {
        public long TimeMs;
        public long Offset;
        public long Length;
        public long Change;
        public long Version;
        public int Thread;
        public int DurationMs;
        public short Act;
        public short Error;
    }
}
