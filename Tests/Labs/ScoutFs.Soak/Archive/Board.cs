using System;
using System.IO;
using System.IO.MemoryMappedFiles;
using System.Runtime.InteropServices;
using System.Threading;

namespace ScoutFs.Soak.Archive;

/// <summary>What the processes of a run are to do.</summary>
internal enum Phase
{
    /// <summary>Work; an error that nobody asked for is a failure.</summary>
    Working,

    /// <summary>Finish, close everything and end.</summary>
    Stopping,

    /// <summary>The node is about to be killed: go on until something fails, then end.</summary>
    Dying,

    /// <summary>The node is dead: end.</summary>
    Dead,
}

/// <summary>What is counted over all processes.</summary>
internal enum Count
{
    Writes,
    Reads,
    Syncs,
    Copies,
    VoidCopies,
    Audits,
    Releases,
    RefusedReleases,
    Recalls,
    Refusals,
    Errors,
}

/// <summary>Memory that all processes of a run share, in a file beside the volume: the model of every file, what each
/// thread is waiting for, and counters. It survives whoever is killed.</summary>
/// <remarks>
/// Every change of a file has a number, taken from one clock when it begins. When it ends, the clock's time is kept
/// with it. One change surely came after another if its number is greater than the other's end; otherwise nobody can
/// tell, and either may be seen.
/// </remarks>
internal sealed unsafe class Board : IDisposable
{
    /// <summary>Files that are written.</summary>
    public const int FileCount = 10;

    /// <summary>Threads that may make calls at a time.</summary>
    public const int CountSlots = 256;

    /// <summary>More changes than that are not kept: a run ends before.</summary>
    public const long MaxClock = 1L << 28;

    private const long SlotsOffset = 1 << 12;
    private const long ModelsOffset = SlotsOffset + (CountSlots * CallSlot.SizeBytes);
    private const long EndsOffset = ModelsOffset + (FileCount * FileModel.RoomBytes);

    private readonly string _path;
    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _view;
    private readonly byte* _start;
    private readonly Head* _head;
    private readonly long* _ends;

    /// <summary>Opens the board of a run; the first who does makes it.</summary>
    public Board(string directory)
    {
        _path = Path.Combine(directory, "board");
        const long length = EndsOffset + (MaxClock * sizeof(long));
        _file = MemoryMappedFile.CreateFromFile(_path, FileMode.OpenOrCreate, null, length);
        _view = _file.CreateViewAccessor();
        _view.SafeMemoryMappedViewHandle.AcquirePointer(ref _start);
        _head = (Head*)_start;
        _ends = (long*)(_start + EndsOffset);
        for (int i = 0; i < FileCount; i++)
            Files[i] = new FileModel(this, i, _start + ModelsOffset + (i * FileModel.RoomBytes));
    }

    /// <summary>Models of the files.</summary>
    public FileModel[] Files { get; } = new FileModel[FileCount];

    /// <summary>What writers and readers are to do.</summary>
    public Phase Phase
    {
        get => (Phase)Volatile.Read(ref _head->Phase);
        set => Volatile.Write(ref _head->Phase, (int)value);
    }

    /// <summary>What the agent is to do.</summary>
    public Phase AgentPhase
    {
        get => (Phase)Volatile.Read(ref _head->AgentPhase);
        set => Volatile.Write(ref _head->AgentPhase, (int)value);
    }

    /// <summary>Files are being compared with what was synced: the agent copies and serves, but releases nothing, and
    /// judges nothing. Odd while that is so.</summary>
    public int Calm
    {
        get => Volatile.Read(ref _head->Calm);
        set => Volatile.Write(ref _head->Calm, value);
    }

    /// <summary>The agent has seen to all changes up to here.</summary>
    public long Position
    {
        get => Volatile.Read(ref _head->Position);
        set => Volatile.Write(ref _head->Position, value);
    }

    /// <summary>Changes up to here were before the last kill: what is left of them is <see cref="FileModel.Left"/>.
    /// </summary>
    public long Epoch
    {
        get => Volatile.Read(ref _head->Epoch);
        set => Volatile.Write(ref _head->Epoch, value);
    }

    /// <summary>Number of the last change that began.</summary>
    public long Now => Volatile.Read(ref _head->Clock);

    /// <summary>When the agent last refused data of a file that has no name any more.</summary>
    public long RefusedNameless
    {
        get => Volatile.Read(ref _head->RefusedNameless);
        set => Volatile.Write(ref _head->RefusedNameless, value);
    }

    /// <summary>The one who started the processes is alive; otherwise there is nobody to tell them to end.</summary>
    public bool IsWatched => Environment.TickCount64 - Volatile.Read(ref _head->Watched) < 30_000;

    /// <summary>The agent may have refused data to who has read a file since a time.</summary>
    public bool IsRefused(FileModel file, long sinceMs) =>
        Volatile.Read(ref _head->Refusing) > 0 || Math.Max(file.Refused, RefusedNameless) >= sinceMs;

    /// <summary>Makes a call that refuses data. <see cref="IsRefused"/> holds however long the call takes.</summary>
    /// <param name="file">The file; null if it has no name any more.</param>
    /// <param name="call">The call.</param>
    public Outcome Refuse(FileModel? file, Func<Outcome> call)
    {
        _ = Interlocked.Increment(ref _head->Refusing);
        var outcome = call();
        if (file is null)
            RefusedNameless = Environment.TickCount64 + 1000;
        else
            file.Refused = Environment.TickCount64 + 1000;
        _ = Interlocked.Decrement(ref _head->Refusing);
        return outcome;
    }

    /// <summary>Something went wrong; <see cref="Failure"/> says what.</summary>
    public bool HasFailed => Volatile.Read(ref _head->HasFailed) != 0;

    /// <summary>The first failure, once it is written.</summary>
    public string Failure => File.Exists(_path + ".failure") ? File.ReadAllText(_path + ".failure") : "";

    /// <summary>Begins a change: its number.</summary>
    public long Begin() => Interlocked.Increment(ref _head->Clock);

    /// <summary>Ends a change, also one that failed.</summary>
    public void End(long change) => Volatile.Write(ref _ends[change], Now);

    /// <summary>When a change ended; later than anything when it has not.</summary>
    public long EndOf(long change) => Volatile.Read(ref _ends[change]) is var end and not 0 ? end : long.MaxValue;

    /// <summary>Says that somebody is watching.</summary>
    public void Watch() => Volatile.Write(ref _head->Watched, Environment.TickCount64);

    /// <summary>Adds to a counter.</summary>
    public void Add(Count count, long more = 1) => Interlocked.Add(ref _head->Counters[(int)count], more);

    /// <summary>Value of a counter.</summary>
    public long Get(Count count) => Volatile.Read(ref _head->Counters[(int)count]);

    /// <summary>A place to say what a thread is waiting for.</summary>
    public CallSlot* Slot(int index) => (CallSlot*)(_start + SlotsOffset) + index;

    /// <summary>The next place that nobody uses.</summary>
    public CallSlot* TakeSlot()
    {
        for (int i = 0; i < CountSlots; i++)
        {
            var slot = Slot(i);
            if (Interlocked.CompareExchange(ref slot->Process, Environment.ProcessId, 0) == 0)
            {
                slot->Thread = Libc.ThreadId();
                return slot;
            }
        }

        throw new InvalidOperationException("There are more threads than places on the board.");
    }

    /// <summary>Nobody works: whatever ended processes held is free.</summary>
    public void Clear(bool withAgent)
    {
        for (int i = 0; i < CountSlots; i++)
        {
            if (Slot(i)->Process != Environment.ProcessId && (withAgent || Slot(i)->IsAgent == 0))
                *Slot(i) = default;
        }

        foreach (var file in Files)
            file.Clear();
    }

    /// <summary>Keeps the first failure of a run.</summary>
    public void Fail(string text)
    {
        if (Interlocked.CompareExchange(ref _head->IsFailing, 1, 0) != 0)
            return;
        File.WriteAllText(_path + ".failure", text);
        Volatile.Write(ref _head->HasFailed, 1);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _view.SafeMemoryMappedViewHandle.ReleasePointer();
        _view.Dispose();
        _file.Dispose();
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Head
    {
        public long Clock;
        public long Epoch;
        public long Position;
        public long RefusedNameless;
        public long Watched;
        public int Phase;
        public int AgentPhase;
        public int Calm;
        public int Refusing;
        public int IsFailing;
        public int HasFailed;
        public fixed long Counters[32];
    }
}
