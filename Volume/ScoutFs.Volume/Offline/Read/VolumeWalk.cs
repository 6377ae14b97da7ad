using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Read;

/// <summary>The order in which a walk visits the entries of a directory and their subtrees.</summary>
public enum WalkOrder
{
    /// <summary>Depth-first in readdir order. This is the fastest order.</summary>
    Position,

    /// <summary>Depth-first, sorted bytewise by name.</summary>
    Name,

    /// <summary>
    /// By whole path, bytewise. Because '-' sorts before '/', "/a-b" comes between "/a" and "/a/x".
    /// </summary>
    Path,
}

/// <summary>The kind of the current visit.</summary>
public enum WalkVisit
{
    /// <summary>A path whose inode has been read.</summary>
    Entry,

    /// <summary>Everything below a directory has been visited.</summary>
    Leave,

    /// <summary>Something is corrupt or unreadable. The walk skips it and continues.</summary>
    Problem,
}

/// <summary>Visits a subtree of a volume, one path at a time.</summary>
/// <remarks>
/// <para>Invariants: 1. memory is bounded by <see cref="MaxSteps"/> entries (about 64 MiB) regardless of directory size
/// or depth, and entries that do not fit are read again later; 2. the walk terminates, because a directory is entered
/// only through the entry named by its back reference, so cycles and directories with several parents are not walked
/// twice; 3. invalid names never become part of a path.</para>
/// <para>If the volume changes during the walk, entries that disappear between two reads are omitted.</para>
/// <para>The threading rules of <see cref="VolumeReader"/> apply.</para>
/// </remarks>
public sealed class VolumeWalk
{
    /// <summary>Maximum number of entries in memory, across all ancestor directories.</summary>
    public const int MaxSteps = 1 << 19;

    /// <summary>Maximum path length in bytes. Linux accepts at most 4096 bytes in one system call.</summary>
    public const int MaxPathBytes = 1 << 20;

    private const int PageEntries = 1024;

    private readonly VolumeReader _reader;
    private readonly WalkOrder _order;
    private readonly int _maxDepth;
    private readonly int _maxSteps;
    private readonly bool _onlyDirectories;
    private readonly List<Frame> _frames = [];
    private readonly List<DirectoryEntry> _entries = [];
    private readonly List<LinkBackref> _links = [];
    private byte[] _path = new byte[256];
    private int _pathBytes;
    private int _heldSteps;
    private ulong _startIno;
    private bool _isDescending;

    /// <summary>Creates a walk.</summary>
    /// <param name="reader">Where to read.</param>
    /// <param name="order">Order of visits.</param>
    /// <param name="maxDepth">Levels below the start that are visited.</param>
    /// <param name="maxSteps">Maximum number of entries in memory, at least 2. Tests use small values.</param>
    /// <param name="onlyDirectories">Whether to skip non-directories, other than the start.</param>
    public VolumeWalk(
        VolumeReader reader,
        WalkOrder order,
        int maxDepth = int.MaxValue,
        int maxSteps = MaxSteps,
        bool onlyDirectories = false)
    {
        Invariant.Require(maxSteps >= 2);
        _reader = reader;
        _order = order;
        _maxDepth = maxDepth;
        _maxSteps = maxSteps;
        _onlyDirectories = onlyDirectories;
    }

    /// <summary>The kind of the current visit.</summary>
    public WalkVisit Visit { get; private set; }

    /// <summary>Path of the visit, absolute in the volume; valid until the next move.</summary>
    public ReadOnlyMemory<byte> Path => _pathBytes == 0 ? RootPath : _path.AsMemory(0, _pathBytes);

    /// <summary>The last path component; empty for the root. Valid until the next move.</summary>
    public ReadOnlySpan<byte> Name
    {
        get
        {
            var path = _path.AsSpan(0, _pathBytes);
            return path[(path.LastIndexOf((byte)'/') + 1)..];
        }
    }

    /// <summary>Levels below the start, which has depth 0.</summary>
    public int Depth { get; private set; }

    /// <summary>The inode number. For Problem, the inode that could not be read.</summary>
    public ulong Ino { get; private set; }

    /// <summary>The inode. Valid for Entry and Leave.</summary>
    public InodeItem Inode { get; private set; }

    /// <summary>
    /// For Entry, whether this is the last entry of its directory. May be wrong in position order, where the next entry
    /// has not always been read yet.
    /// </summary>
    public bool IsLastInDirectory => _frames.Count == 0 || _frames[^1] is { IsAtEnd: true } frame
        && frame.Index == frame.Steps.Count;

    /// <summary>The error. Valid for Problem.</summary>
    public VolumeException? Failure { get; private set; }

    private static byte[] RootPath { get; } = "/"u8.ToArray();

    /// <summary>Sets the start of the walk, which the first move visits.</summary>
    /// <param name="start">A resolved path.</param>
    public void Start(in ResolvedPath start)
    {
        _frames.Clear();
        _heldSteps = 0;
        _pathBytes = 0;
        if (start.Path.Length > 1)
            SetPath(0, start.Path.AsSpan(1));
        _startIno = start.Ino;
        Ino = start.Ino;
        Inode = start.Inode;
        Depth = -1;
        _isDescending = false;
    }

    /// <summary>Moves to the next visit.</summary>
    /// <returns>False at the end.</returns>
    public async ValueTask<bool> MoveNextAsync(CancellationToken cancellationToken)
    {
        if (Depth < 0)
        {
            Depth = 0;
            ShowEntry();
            return true;
        }

        if (_isDescending)
        {
            _isDescending = false;
            if (!await EnterAsync(cancellationToken))
                return true;
        }

        while (_frames.Count > 0)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var frame = _frames[^1];
            if (frame.Index < frame.Steps.Count)
            {
                var step = frame.Steps[frame.Index++];
                frame.LastStep = step;
                if (await TakeAsync(frame, step, cancellationToken))
                    return true;
            }
            else if (frame.IsAtEnd)
            {
                Leave(frame);
                return true;
            }
            else if (!await TryFillAsync(frame, cancellationToken))
            {
                return true;
            }
        }

        return false;
    }

    private static int Compare(Step left, Step right)
    {
        ReadOnlySpan<byte> a = left.Entry.Name;
        ReadOnlySpan<byte> b = right.Entry.Name;
        int common = a.CommonPrefixLength(b);
        int order = SymbolAt(a, common, left.IsSubtree) - SymbolAt(b, common, right.IsSubtree);
        if (order == 0)
            order = a.Length - b.Length;
        return order != 0 ? order : left.Entry.Pos.CompareTo(right.Entry.Pos);
    }

    // Returns the path's byte at an index of its last component. A subtree's paths continue with a slash.
    private static int SymbolAt(ReadOnlySpan<byte> name, int index, bool isSubtree)
    {
        if (index < name.Length)
            return name[index];
        return isSubtree ? '/' : -1;
    }

    private static bool IsDirectory(in InodeItem inode) => (inode.Mode & FileMode.TypeMask) == FileMode.Directory;

    private void SetPath(int parentBytes, ReadOnlySpan<byte> name)
    {
        _pathBytes = parentBytes + 1 + name.Length;
        if (_pathBytes > _path.Length)
            Array.Resize(ref _path, Math.Max(_pathBytes, 2 * _path.Length));
        _path[parentBytes] = (byte)'/';
        name.CopyTo(_path.AsSpan(parentBytes + 1));
    }

    private void ShowEntry()
    {
        Visit = WalkVisit.Entry;
        Failure = null;
        _isDescending = IsDirectory(Inode) && Depth < _maxDepth && (_order != WalkOrder.Path || Depth == 0);
    }

    private void ShowProblem(VolumeException failure)
    {
        Visit = WalkVisit.Problem;
        Failure = failure;
        _isDescending = false;
    }

    private VolumeException Damage(string what) => new(
        FsError.Corrupt,
        $"{NameText.Printable(Path.Span)} on {_reader.Volume.Meta.Name}: {what} The volume is damaged.");

    private void Leave(Frame frame)
    {
        _frames.RemoveAt(_frames.Count - 1);
        _heldSteps -= frame.Steps.Count;
        _pathBytes = frame.PathBytes;
        Depth = frame.Depth;
        Ino = frame.Dir;
        Inode = frame.Inode;
        Visit = WalkVisit.Leave;
        Failure = null;
    }

    // Processes one step of a directory. Returns true if it produced a visit.
    private async ValueTask<bool> TakeAsync(Frame frame, Step step, CancellationToken cancellationToken)
    {
        Depth = frame.Depth + 1;
        Ino = step.Entry.Ino;
        if (!step.Entry.IsUsableName)
        {
            // An invalid name must not appear in a path, so report the directory's path.
            _pathBytes = frame.PathBytes;
            ShowProblem(Damage(
                $"entry {step.Entry.Pos} has the impossible name \"{NameText.Printable(step.Entry.Name)}\"."));
            return !step.IsSubtree;
        }

        SetPath(frame.PathBytes, step.Entry.Name);
        try
        {
            if (await _reader.FindInodeAsync(Ino, cancellationToken) is not { } inode)
            {
                if (step.IsSubtree || _reader.Generation != frame.Generation)
                    return false;
                inode = await _reader.RequireInodeAsync(Ino, frame.Dir, cancellationToken);
            }

            Inode = inode;
        }
        catch (VolumeException failure)
        {
            ShowProblem(failure);
            return !step.IsSubtree;
        }

        bool isConsistent = (step.Entry.Type == DirentType.Directory) == IsDirectory(Inode);
        if (!isConsistent)
        {
            ShowProblem(Damage($"the entry says {step.Entry.Type}, but inode {Ino} has mode 0{OctalMode(Inode)}."));
            return !step.IsSubtree;
        }

        if (step.IsSubtree)
            return !await EnterAsync(cancellationToken);
        ShowEntry();
        return true;
    }

    private static string OctalMode(in InodeItem inode) => Convert.ToString(inode.Mode, 8);

    // Enters the current directory. Returns false if that produced a Problem visit; the next move then leaves it.
    private async ValueTask<bool> EnterAsync(CancellationToken cancellationToken)
    {
        var parent = _frames.Count > 0 ? _frames[^1] : null;
        var frame = new Frame(Ino, Inode, _pathBytes, Depth);
        _frames.Add(frame);
        try
        {
            if (await FindObstacleAsync(parent, cancellationToken) is not { } obstacle)
                return true;
            ShowProblem(Damage(obstacle));
        }
        catch (VolumeException failure)
        {
            ShowProblem(failure);
        }

        frame.IsAtEnd = true;
        return false;
    }

    // Returns the reason why the directory must not be entered, or null.
    private async ValueTask<string?> FindObstacleAsync(Frame? parent, CancellationToken cancellationToken)
    {
        if (parent is null)
            return null;
        if (Ino == _startIno)
            return "the directory is inside itself.";
        if (_frames.Count > PathResolver.MaxDepth || _pathBytes > MaxPathBytes)
            return $"more than {PathResolver.MaxDepth} levels or {MaxPathBytes} bytes of path; not followed.";
        _ = await _reader.ReadLinksAsync(Ino, 0, 0, _links, 1, cancellationToken);
        bool isThisOne = _links.Count > 0 && _links[0].Dir == parent.Dir && _links[0].Pos == parent.LastStep.Entry.Pos;
        return isThisOne || _reader.Generation != parent.Generation
            ? null
            : $"the back reference of directory inode {Ino} does not match this entry, so it is not entered.";
    }

    // Fetches the next steps of a directory. Returns false if that produced a Problem visit.
    private async ValueTask<bool> TryFillAsync(Frame frame, CancellationToken cancellationToken)
    {
        _heldSteps -= frame.Steps.Count;
        frame.Steps.Clear();
        frame.Index = 0;
        frame.Generation = _reader.Generation;
        try
        {
            if (_order == WalkOrder.Position)
                await FillByPositionAsync(frame, cancellationToken);
            else
                await FillByNameAsync(frame, cancellationToken);
        }
        catch (VolumeException failure)
        {
            frame.Steps.Clear();
            frame.IsAtEnd = true;
            Ino = frame.Dir;
            Depth = frame.Depth;
            _pathBytes = frame.PathBytes;
            ShowProblem(failure);
            return false;
        }

        _heldSteps += frame.Steps.Count;

        // Evict the topmost directories first, because they are needed last.
        for (int i = 0; _heldSteps > _maxSteps && i < _frames.Count - 1; i++)
            Forget(_frames[i]);
        return true;
    }

    private void Forget(Frame frame)
    {
        if (frame.Index == frame.Steps.Count)
            return;
        _heldSteps -= frame.Steps.Count;
        frame.Steps.Clear();
        frame.Steps.TrimExcess();
        frame.Index = 0;
        frame.IsAtEnd = false;
    }

    private async ValueTask FillByPositionAsync(Frame frame, CancellationToken cancellationToken)
    {
        ulong from = 0;
        if (frame.LastStep.IsValid)
        {
            from = frame.LastStep.Entry.Pos + 1;
            if (from == 0)
            {
                frame.IsAtEnd = true;
                return;
            }
        }

        int wanted = Math.Min(PageEntries, _maxSteps);
        bool hasMore = await _reader.ReadDirectoryAsync(frame.Dir, from, _entries, wanted, cancellationToken);
        frame.IsAtEnd = !hasMore;
        foreach (var entry in _entries)
        {
            if (IsWanted(entry))
                frame.Steps.Add(new Step(entry, IsSubtree: false, IsValid: true));
        }

        // Advance the resume position even if every entry was filtered out.
        if (frame.Steps.Count == 0 && hasMore)
            frame.LastStep = new Step(_entries[^1], IsSubtree: false, IsValid: true);
    }

    // Collects the smallest steps after the last one taken. A directory that exceeds the limit is reread for each
    // batch.
    private async ValueTask FillByNameAsync(Frame frame, CancellationToken cancellationToken)
    {
        var steps = frame.Steps;
        bool isCut = false;
        ulong from = 0;
        bool hasMore = true;
        while (hasMore)
        {
            hasMore = await _reader.ReadDirectoryAsync(frame.Dir, from, _entries, PageEntries, cancellationToken);
            foreach (var entry in _entries)
            {
                from = entry.Pos + 1;
                if (!IsWanted(entry))
                    continue;
                AddIfLater(frame, new Step(entry, IsSubtree: false, IsValid: true));
                if (_order == WalkOrder.Path && entry.Type == DirentType.Directory && frame.Depth + 1 < _maxDepth)
                    AddIfLater(frame, new Step(entry, IsSubtree: true, IsValid: true));
            }

            hasMore &= from != 0;
            if (steps.Count >= 2 * _maxSteps)
                isCut |= CutToLeast(steps);
        }

        steps.Sort(Compare);
        if (steps.Count > _maxSteps)
            isCut |= CutToLeast(steps);
        frame.IsAtEnd = !isCut;
    }

    private bool IsWanted(in DirectoryEntry entry) => !_onlyDirectories || entry.Type == DirentType.Directory;

    private bool CutToLeast(List<Step> steps)
    {
        steps.Sort(Compare);
        steps.RemoveRange(_maxSteps, steps.Count - _maxSteps);
        return true;
    }

    private static void AddIfLater(Frame frame, Step step)
    {
        if (!frame.LastStep.IsValid || Compare(step, frame.LastStep) > 0)
            frame.Steps.Add(step);
    }

    /// <summary>An entry to visit, or the subtree below it.</summary>
    private readonly record struct Step(DirectoryEntry Entry, bool IsSubtree, bool IsValid);

    /// <summary>An ancestor directory of the current visit.</summary>
    private sealed class Frame(ulong dir, InodeItem inode, int pathBytes, int depth)
    {
        public ulong Dir { get; } = dir;

        public InodeItem Inode { get; } = inode;

        public int PathBytes { get; } = pathBytes;

        public int Depth { get; } = depth;

        /// <summary>Next steps; those before <see cref="Index"/> are done.</summary>
        public List<Step> Steps { get; } = [];

        public int Index { get; set; }

        /// <summary>Nothing comes after <see cref="Steps"/>.</summary>
        public bool IsAtEnd { get; set; }

        public Step LastStep { get; set; }

        /// <summary>The reader's generation when the steps were read.</summary>
        public int Generation { get; set; }
    }
}
