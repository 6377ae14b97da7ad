using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using static Fsp.FileSystemBase;

namespace ScoutFs.Testing.Windows.Model;

/// <summary>A drive X: and its filesystem.</summary>
internal sealed record ComparedDrive(NtCalls Kernel, FileSystem Fs, WinFspMount Mount);

/// <summary>Spreads random opens, renames, deletes, writes and locks over the nodes of a cluster, and compares each
/// result with that of the same call on a single node. A seed decides all calls.</summary>
/// <remarks>It avoids only the differences that docs/reference/ntfs-compatibility.md lists. They concern files that are
/// open in several places. A place is a node and the path by which its driver knows a handle.</remarks>
/// <param name="single">The single node.</param>
/// <param name="nodes">The cluster.</param>
/// <param name="seed">The seed. All calls stay in a directory of this name.</param>
/// <param name="linux">A further node of the cluster, without share modes.</param>
/// <param name="clock">The clock of the cluster's front ends. It limits the time of each call.</param>
internal sealed partial class NodeComparison(
    ComparedDrive single, IReadOnlyList<ComparedDrive> nodes, ulong seed, FileSystem linux, PacedClock clock)
{
    private const string Drive = @"\??\X:";
    private const int MaxHandles = 6;
    private const int KeptCalls = 60;
    private const uint ShareAll = 7, Delete = 1, Replace = 1, Posix = 2;
    private const uint StandardClass = 5, InternalClass = 6, NameClass = 9;
    private const uint Read = Rights.AllRead, Write = Rights.AllRead | Rights.AllWrite;

    private static readonly string[] Parents = ["", "", "", @"\d", @"\d", @"\e", @"\d\e"];
    private static readonly string[] FileNames = ["f", "f", "F", "g", "h"];
    private static readonly string[] DirectoryNames = ["d", "e"];
    private static readonly uint[] Accesses = [Read, Write, Write | Rights.Delete, Write | Rights.Delete];
    private static readonly uint[] Shares = [ShareAll, ShareAll, ShareAll, ShareAll, ShareAll, ShareAll, 0, 1, 3, 5];
    private static readonly uint[] RenameFlags = [0, Replace, Replace | Posix, Replace | Posix];
    private static readonly uint[] DeleteFlags = [0, Delete, Delete, Delete | Posix];
    private static readonly Disposition[] Dispositions = [.. Enum.GetValues<Disposition>(), Disposition.OpenIf];

    private readonly Prng _prng = new(seed);
    private readonly List<Handle> _handles = [];
    private readonly Dictionary<ulong, ulong> _ids = [];
    private readonly Queue<string> _calls = new();
    private readonly string _top = $@"\{seed}";

    /// <summary>The number of calls, by kind and result.</summary>
    public SortedDictionary<string, long> Counts { get; init; } = new(StringComparer.Ordinal);

    /// <summary>Runs between the calls, now and then.</summary>
    public Action Interlude { get; init; } = static () => { };

    /// <summary>The number of calls so far.</summary>
    public int CallCount { get; private set; }

    /// <summary>Makes at least this many calls. Blocks.</summary>
    /// <exception cref="InvalidDataException">A result differs.</exception>
    public void Run(int calls)
    {
        _ = Open(0, _top, Read, ShareAll, Disposition.Create, FILE_DIRECTORY_FILE);
        var (top, topThere) = (_handles[0].Id, _ids[_handles[0].Id]);
        Close(_handles[0]);
        while (CallCount < calls)
        {
            for (int step = 0; step < 20; step++)
                Step();
            Interlude();
            CompareTrees(top, topThere);
        }

        while (_handles.Count > 0)
            CloseWithPeers(_handles[0]);
        TrimMemory();
        CompareTrees(top, topThere);
    }

    private static byte[] Query(ComparedDrive drive, NtFile file, uint informationClass)
    {
        byte[] buffer = new byte[256];
        return drive.Kernel.QueryInformation(file, informationClass, buffer) is { IsSuccess: false } failed
            ? throw new InvalidDataException($"Query {informationClass} failed with {failed.Status:x8}.")
            : buffer;
    }

    private static string PathOf(ComparedDrive drive, NtFile file)
    {
        byte[] name = Query(drive, file, NameClass);
        return Encoding.Unicode.GetString(name, sizeof(int), BitConverter.ToInt32(name));
    }

    private static bool IsPending(ComparedDrive drive, NtFile file) => Query(drive, file, StandardClass)[20] != 0;

    private static bool AreEqual(string left, string right) => left.Equals(right, StringComparison.OrdinalIgnoreCase);

    // After an await, the blocking Windows calls would run inside an engine operation that they may be waiting for.
#pragma warning disable VSTHRD002 // The comparison has a thread of its own.
    public static T Wait<T>(ValueTask<T> call) => call.AsTask().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002

    private static string Describe(FileSystem fs, ulong directory)
    {
        var entries = new List<ListedEntry>();
        _ = Wait(fs.ListAsync(directory, 0, entries, 100, CancellationToken.None));
        var parts = new List<string>();
        foreach (var entry in entries.Where(static entry => entry.Name[0] != '.'))
        {
            byte[] data = new byte[32];
            var (_, bytes) = Wait(fs.ReadAsync(entry.Ino, 0, data, CancellationToken.None));
            parts.Add(Encoding.UTF8.GetString(entry.Name) + (entry.Type == DirentType.Directory
                ? $"({Describe(fs, entry.Ino)})"
                : "=" + Convert.ToHexString(data, 0, bytes)));
        }

        return string.Join(' ', parts.Order(StringComparer.Ordinal));
    }

    private T Pick<T>(IReadOnlyList<T> choices) => choices[Below(choices.Count)];

    private int Below(int limit) => _prng.NextInt32(limit);

    private string PickPath(bool isDirectory) =>
        $@"{_top}{Pick(Parents)}\{Pick(isDirectory ? DirectoryNames : FileNames)}";

    private void Step()
    {
        if (Below(4) == 0)
            StepFurther();
        int choice = Below(100);
        if (_handles.Count == 0 || (choice < 35 && _handles.Count < MaxHandles))
        {
            OpenAny();
            return;
        }

        var handle = Pick(_handles);
        if (choice < 35 || choice >= 94)
            CloseWithPeers(handle);
        else if (choice < 65)
            Rename(handle, PickPath(handle.IsDirectory), Pick(RenameFlags));
        else if (choice < 70)
            SetDisposition(handle, Pick(DeleteFlags));
        else if (!handle.IsDirectory)
            Use(handle);
    }

    private void OpenAny()
    {
        int node = Below(nodes.Count);
        if (Below(6) == 0)
        {
            _ = Open(node, PickPath(true), Read | Rights.Delete, Pick(Shares), Disposition.OpenIf, FILE_DIRECTORY_FILE);
            return;
        }

        uint access = Pick(Accesses);
        uint options = (access & Rights.Delete) != 0 && Below(10) == 0 ? FILE_DELETE_ON_CLOSE : 0;

        // Prefer paths that are in use, or were.
        var near = _handles.FindAll(static handle => !handle.IsDirectory);
        string path = near.Count == 0 || Below(3) == 0 ? PickPath(false) : DriverPathOf(Pick(near));
        _ = Open(node, path, access, Pick(Shares), Pick(Dispositions), options | FILE_NON_DIRECTORY_FILE);
    }

    private Handle? Open(
        int node, string path, uint access, uint share, Disposition disposition, uint options, Handle? root = null)
    {
        var parameters = new CreateParameters
        {
            Access = access,
            Share = share,
            Disposition = disposition,
            Options = options | FILE_SYNCHRONOUS_IO_NONALERT,
        };
        bool hasStaleRoot = root is not null && IsStale(root);
        var stale = ListStale(node, root is null ? path : $@"{DriverPathOf(root)}\{path}");
        string name = root is null ? Drive + path : path;
        NtFile? other = null;
        var actual = OnCluster(node, kernel => kernel.Create(name, parameters with { Root = root?.Other }, out other));
        if (root is not null)
            Count($"relative open{(hasStaleRoot ? " in a renamed directory" : "")} {actual.Status:x8}");

        // Such an open may fail, but must not reach another file.
        if (hasStaleRoot && other is null)
            return null;
        var expected = single.Kernel.Create(name, parameters with { Root = root?.One }, out var one);
        int number = CallCount;
        Compare("open", $"{node} #{number} {path} {access:x} {share} {disposition} {options:x}", expected, actual);
        if (one is null || other is null)
            return null;
        var handle = new Handle(number, node, one, other, BitConverter.ToUInt64(Query(single, one, InternalClass)))
        {
            SharesAll = share == ShareAll,
            IsDirectory = (options & FILE_DIRECTORY_FILE) != 0,
            DeletesOnClose = (options & FILE_DELETE_ON_CLOSE) != 0,
        };
        _handles.Add(handle);
        if (stale.Exists(old => old.Id != handle.Id))
            Count("open of a path that an older file holds");
        ulong id = BitConverter.ToUInt64(Query(nodes[node], other, InternalClass));
        if (!_ids.TryAdd(handle.Id, id) && _ids[handle.Id] != id)
            throw Failure("The open found another file.");
        return handle;
    }

    // The handles that the driver knows by a path that their file no longer has.
    private List<Handle> ListStale(int node, string path) =>
        _handles.FindAll(handle => handle.Node == node && AreEqual(DriverPathOf(handle), path)
            && (handle.IsDeleted || !AreEqual(PathOf(single, handle.One), path)));

    private string DriverPathOf(Handle handle) => PathOf(nodes[handle.Node], handle.Other);

    private bool IsStale(Handle handle) =>
        handle.IsDetached || DriverPathOf(handle) != PathOf(single, handle.One);

    private bool SharePlace(Handle left, Handle right) => left == right || (left.Node == right.Node
        && !left.IsDetached && !right.IsDetached && AreEqual(DriverPathOf(left), DriverPathOf(right)));

    private List<Handle> OthersElsewhere(Handle handle) =>
        _handles.FindAll(other => other.Id == handle.Id && !SharePlace(handle, other));

    // A delete takes effect when the handles of its place are closed, without waiting for those elsewhere.
    private void CloseWithPeers(Handle handle)
    {
        var elsewhere = OthersElsewhere(handle);
        bool isExact = handle.DeletesAtOnce && IsPending(nodes[handle.Node], handle.Other)
            && !elsewhere.Exists(other => IsPending(nodes[other.Node], other.Other));
        bool isDoomed = handle.DeletesOnClose || IsPending(single, handle.One);
        if (isDoomed && !isExact && (elsewhere.Count > 0 || IsStale(handle)))
            _handles.FindAll(other => other.Id == handle.Id).ForEach(Close);
        else
            Close(handle);
        NoteDeletions();
    }

    private void Close(Handle handle)
    {
        _ = _handles.Remove(handle);
        Call("close", handle, "", static (kernel, file) => kernel.Close(file));
    }

    private void NoteDeletions()
    {
        foreach (var handle in _handles)
            handle.IsDeleted = Wait(single.Fs.GetAttributesAsync(handle.Id, CancellationToken.None)).Item.Nlink == 0U;
    }

    // Only the place that has marked a file can unmark it. A delete-pending file cannot be evicted.
    private void SetDisposition(Handle handle, uint flags)
    {
        // Whether the driver has detached a deleted file depends on whether its path was used again.
        if (handle.IsDetached)
            return;
        if (flags == 0 && (OthersElsewhere(handle).Count > 0 || IsStale(handle)))
            return;
        if (Call("delete", handle, $"{flags}", (kernel, file) => kernel.SetDisposition(file, flags)))
            handle.DeletesAtOnce = (flags & Posix) != 0;
        if (!handle.IsDirectory && !IsStale(handle))
            return;
        Count("delete of a directory or through a stale path");
        _handles.FindAll(other => other.Id == handle.Id).ForEach(Close);
        NoteDeletions();
    }

    private void Rename(Handle handle, string target, uint flags)
    {
        // The driver refuses to rename a deleted file, and checks the target against the paths that it knows.
        if (handle.IsDetached || _handles.Exists(other => other.Node == handle.Node
            && AreEqual(DriverPathOf(other), target)
            && (other.Id == handle.Id ? IsStale(other) || IsStale(handle) : IsStale(other) && flags < Posix)))
        {
            return;
        }

        // A handle keeps the claims on its former directories when another node moves its file. Unlike NTFS, one node
        // allows a POSIX rename of a directory with open files.
        if (handle.IsDirectory && (flags > Posix || _handles.Exists(IsStale)))
            return;
        if (_handles.Exists(other => IsPending(single, other.One)
            && (other.Id == handle.Id || AreEqual(PathOf(single, other.One), target))))
        {
            return;
        }

        ListStale(handle.Node, target).ForEach(static other => other.IsDetached = true);
        string kind = handle.IsDirectory ? "rename directory" : IsStale(handle) ? "rename stale" : "rename";
        _ = Call(kind, handle, $"{target} {flags}", (kernel, file) =>
        {
            // The driver finds its own open files before the filesystem finds other reasons.
            var result = kernel.Rename(file, Drive + target, flags);
            return result.Status is STATUS_OBJECT_NAME_COLLISION or STATUS_INVALID_PARAMETER
                ? new IoResult(STATUS_ACCESS_DENIED)
                : result;
        });
        NoteDeletions();
    }

    // Byte-range locks apply within one place.
    private void Use(Handle handle)
    {
        if (OthersElsewhere(handle).Exists(static other => other.HasLocked))
            return;
        int offset = 4 * Below(4);
        byte[] data = BitConverter.GetBytes(CallCount);
        bool isExclusive = Below(2) == 0;
        switch (Below(6))
        {
            case 0:
                handle.HasLocked |= Call(
                    "lock", handle, $"{offset}", (kernel, file) => kernel.Lock(file, offset, 4, isExclusive));
                break;
            case 1:
                _ = Call("unlock", handle, $"{offset}", (kernel, file) => kernel.Unlock(file, offset, 4));
                break;
            case 2 or 3:
                _ = Call("write", handle, $"{offset}", (kernel, file) => kernel.Write(file, offset, data));
                break;
            default:
                _ = Call("read", handle, $"{offset}", (kernel, file) => kernel.Read(file, offset, data) is var result
                    && result.IsSuccess ? new IoResult(0, BitConverter.ToInt32(data)) : result);
                break;
        }
    }

    private bool Call(string kind, Handle handle, string arguments, Func<NtCalls, NtFile, IoResult> call)
    {
        var expected = call(single.Kernel, handle.One);
        var actual = OnCluster(handle.Node, kernel => call(kernel, handle.Other));
        Compare(kind, $"{handle.Node} #{handle.Number} {arguments}", expected, actual);
        return expected.IsSuccess;
    }

    // A process that has a handle to a renamed directory is refused its old path until the handle has followed.
    // The same holds for the streams of a renamed file, which need further tries.
    private IoResult OnCluster(int node, Func<NtCalls, IoResult> call, int tries = 0)
    {
        tries += _handles.Count(handle => handle.Node == node && handle.IsDirectory && IsStale(handle));
        while (true)
        {
            var result = clock.Promptly(() => call(nodes[node].Kernel));
            WaitForEvictions(node);
            if (result.Status != STATUS_SHARING_VIOLATION || tries-- == 0)
                return result;
        }
    }

    private void WaitForEvictions(int node)
    {
        if (nodes[node].Mount.Evictions.IsRunning)
            clock.Until(() => !nodes[node].Mount.Evictions.IsRunning);
    }

    private void Compare(string kind, string arguments, IoResult expected, IoResult actual)
    {
        // The driver closes files, also those whose open it has refused, a moment later.
        foreach (var drive in nodes.Append(single))
            drive.Kernel.WaitForCloses();
        _calls.Enqueue($"{kind} {arguments}: {expected.Status:x8} {expected.Information}");
        while (_calls.Count > KeptCalls)
            _ = _calls.Dequeue();
        CallCount++;
        Count($"{kind} {expected.Status:x8}");
        if (expected != actual)
            throw Failure($"The cluster answered the last call with {actual.Status:x8} {actual.Information}.");
    }

    private void Count(string what) => Counts[what] = Counts.GetValueOrDefault(what) + 1;

    private void CompareTrees(ulong top, ulong topThere)
    {
        string expected = Describe(single.Fs, top);
        string actual = Describe(Pick(nodes).Fs, topThere);
        if (expected != actual)
            throw Failure($"The single node has\n{expected}\nbut the cluster has\n{actual}");
    }

    /// <summary>Describes a failure, with the last calls.</summary>
    public InvalidDataException Failure(string text) => new($"Seed {seed}:\n{string.Join('\n', _calls)}\n{text}");

    private sealed class Handle(int number, int node, NtFile one, NtFile other, ulong id)
    {
        public int Number => number;

        public int Node => node;

        // On the single node, and on the cluster.
        public NtFile One => one;

        public NtFile Other => other;

        public ulong Id => id;

        public bool IsDirectory { get; init; }

        public bool DeletesOnClose { get; init; }

        public bool SharesAll { get; init; }

        public bool DeletesAtOnce { get; set; }

        public bool IsDeleted { get; set; }

        // The driver may take it for deleted.
        public bool IsDetached { get => field || IsDeleted; set; }

        public bool HasLocked { get; set; }
    }
}
