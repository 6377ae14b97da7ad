using System;
using System.Collections.Generic;

namespace ScoutFs.Volume.Offline.Check.Items;

/// <summary>Known defects of an inode, recorded so that their consequences are not reported again.</summary>
[Flags]
internal enum KnownInodeDefects : byte
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>The inode has items, but no inode item.</summary>
    Missing = 1,

    /// <summary>The inode item's value is too short to parse.</summary>
    Unreadable = 2,

    /// <summary>Its type is unknown or differs from the type in its directory entries.</summary>
    TypeUnclear = 4,

    /// <summary>Its link count is wrong.</summary>
    Links = 8,

    /// <summary>Its meta_seq is greater than the super block's seq.</summary>
    MetaSeq = 16,

    /// <summary>Its data_seq is greater than the super block's seq.</summary>
    DataSeq = 32,

    /// <summary>The name of one of its xattrs is unreadable, so the tags are unknown.</summary>
    XattrUnknown = 64,

    /// <summary>Linux scoutfs leaked it when a create lost a race for the name.</summary>
    NeverLinked = 128,
}

/// <summary>A finding that depends on what is found later.</summary>
internal enum DeferredFindingKind : byte
{
    /// <summary>Something is missing. Reported unless items were unreadable.</summary>
    Plain,

    /// <summary>The link count is wrong, unless a missing or extra entry item explains it.</summary>
    Links,

    /// <summary>The entry's type differs from the inode's, unless only the back reference is corrupt.</summary>
    EntryType,

    /// <summary>The inode is missing, unless all of its items are stray entry items.</summary>
    MissingInode,

    /// <summary>A non-directory has entries, unless they are stray entry items.</summary>
    NotDirectory,
}

/// <summary>A possible finding, with the data needed to confirm it later.</summary>
/// <param name="Kind">What it depends on.</param>
/// <param name="Invariant">As for <see cref="Finding"/>.</param>
/// <param name="Structure">As for <see cref="Finding"/>.</param>
/// <param name="Where">As for <see cref="Finding"/>.</param>
/// <param name="What">As for <see cref="Finding"/>; null for links, whose text depends on the verdict.</param>
/// <param name="Severity">As for <see cref="Finding"/>.</param>
/// <param name="Ino">The inode.</param>
/// <param name="Dir">EntryType: the directory.</param>
/// <param name="Pos">EntryType: the position in it.</param>
/// <param name="Count">EntryType, MissingInode, NotDirectory: the number of items involved.</param>
/// <param name="Links">Links: the counts that were observed.</param>
internal sealed record DeferredFinding(
    DeferredFindingKind Kind,
    string Invariant,
    string Structure,
    string Where,
    string? What,
    FindingSeverity Severity,
    ulong Ino = 0,
    ulong Dir = 0,
    ulong Pos = 0,
    ulong Count = 0,
    ItemsLinks Links = default);

/// <summary>
/// Receives the findings of one pass over the items. Forwards unconditional findings immediately and defers the others
/// until the end. Also records the known defects of inodes.
/// </summary>
/// <remarks>
/// Memory is bounded. Beyond <see cref="MaxSuspicions"/>, deferred findings are only counted. Beyond
/// <see cref="MaxBlamed"/> inodes, consequences of other findings are no longer suppressed. Reaching either limit takes
/// thousands of defects.
/// </remarks>
internal sealed class ItemsFindings
{
    /// <summary>Maximum number of deferred findings that are kept.</summary>
    public const int MaxSuspicions = 4096;

    /// <summary>Maximum number of inodes whose defects are recorded.</summary>
    public const int MaxBlamed = 32768;

    private readonly IFindingSink? _sink;
    private readonly List<DeferredFinding> _suspicions = [];
    private readonly Dictionary<ulong, KnownInodeDefects> _blame = [];

    /// <summary>Creates an instance.</summary>
    /// <param name="sink">Receives the findings. Null in repeat passes, which would report duplicates.</param>
    public ItemsFindings(IFindingSink? sink) => _sink = sink;

    /// <summary>The deferred findings, in the order in which they were added.</summary>
    public IReadOnlyList<DeferredFinding> Suspicions => _suspicions;

    /// <summary>Number of deferred findings that were only counted.</summary>
    public ulong DeferredOmitted { get; private set; }

    /// <summary>Number of inodes that findings refer to but that have no inode item.</summary>
    public ulong MissingInodes { get; set; }

    /// <summary>Number of inodes that Linux scoutfs leaked without adding them to the indexes and inode
    /// count.</summary>
    public ulong UncountedInodes { get; set; }

    /// <summary>Number of xattrs whose contribution to a total is unknown.</summary>
    public ulong UnknownXattrs { get; private set; }

    /// <summary>Reports a finding that does not depend on others.</summary>
    public void Report(
        string invariant,
        string structure,
        string where,
        string what,
        FindingSeverity severity = FindingSeverity.Error) =>
        _sink?.Report(invariant, structure, where, what, severity);

    /// <summary>Defers a finding that another one may explain.</summary>
    public void Suspect(DeferredFinding suspicion)
    {
        if (_sink is null)
            return;
        if (_suspicions.Count < MaxSuspicions)
            _suspicions.Add(suspicion);
        else
            DeferredOmitted++;
    }

    /// <summary>Defers a finding that is valid only if all items were readable.</summary>
    public void Suspect(
        string invariant,
        string structure,
        string where,
        string what,
        FindingSeverity severity = FindingSeverity.Error) =>
        Suspect(new DeferredFinding(DeferredFindingKind.Plain, invariant, structure, where, what, severity));

    /// <summary>Records a defect of an inode.</summary>
    public void AddDefect(ulong ino, KnownInodeDefects fault)
    {
        if (_blame.TryGetValue(ino, out var faults) || _blame.Count < MaxBlamed)
            _blame[ino] = faults | fault;
    }

    /// <summary>Records that an xattr's name or value is unreadable.</summary>
    public void AddXattrDefect(ulong ino)
    {
        UnknownXattrs++;
        AddDefect(ino, KnownInodeDefects.XattrUnknown);
    }

    /// <summary>Returns true if the inode has any of the given defects.</summary>
    public bool HasFault(ulong ino, KnownInodeDefects faults) => (_blame.GetValueOrDefault(ino) & faults) != 0;
}
