using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Offline.Check.Items;

/// <summary>
/// Checks the filesystem items: every live item of the merged view and every srch entry (format §18: I79, I86 for
/// inodes, and I90 to I102).
/// </summary>
/// <remarks>
/// <para>There are two kinds of checks. Those within one inode run as its items are visited, because the items are
/// adjacent (<see cref="ItemsWalk"/>). Cross-references (entry and target, index and inode, total and xattrs) are
/// checked by comparing fingerprints of both sides, which are equal in a consistent volume
/// (<see cref="MultisetFingerprint"/>). If they differ, additional passes collect the items in the mismatched buckets
/// and report the differences.</para>
/// <para>The first pass uses 300 KiB of memory regardless of the number of items, and additional passes use up to 16
/// MiB. An additional pass collects about 12,000 objects per family of cross-references. There are at most
/// <see cref="MaxRounds"/> such passes, and 4096 objects per family are reported. A finding states when the list is
/// incomplete.</para>
/// <para>One defect has many symptoms: a missing inode also affects its index items, its entries and the inode count.
/// Findings are therefore held as <see cref="DeferredFinding"/> until the end, and dropped if another finding explains
/// them. Missing items are not reported if any items were unreadable.</para>
/// <para>Reachability of directories from the root is not checked. A cycle of directories satisfies every
/// invariant.</para>
/// <para>Deliver all items in ascending key order and all srch entries in any order, then call
/// <see cref="FinishAsync"/> once. Not thread-safe. Allocates only when it finds a problem.</para>
/// </remarks>
public sealed class FsItemsCheck : IItemSink, ISrchEntrySink
{
    /// <summary>Maximum number of additional passes.</summary>
    public const int MaxRounds = 4;

    private readonly ItemsFindings _findings;
    private readonly ItemsCrossFingerprints _fingerprints;
    private readonly ItemsWalk _walk;
    private readonly SuperBlock _super;

    /// <summary>Creates a check of one volume.</summary>
    /// <param name="super">The super block that the items are reached from.</param>
    /// <param name="findings">Receives the findings.</param>
    /// <param name="extents">Receives the data extents of the first pass, for the accounting of the data
    /// device.</param>
    /// <param name="prng">Generates the fingerprint keys.</param>
    public FsItemsCheck(in SuperBlock super, IFindingSink findings, IExtentSink extents, Prng prng)
    {
        _super = super;
        _findings = new ItemsFindings(findings);
        _fingerprints = new ItemsCrossFingerprints(prng);
        _walk = new ItemsWalk(super, _findings, _fingerprints, extents);
    }

    /// <summary>Inode items so far.</summary>
    public ulong InodesSeen => _walk.InodesSeen;

    /// <inheritdoc/>
    public void OnItem(in ItemKey key, ulong seq, ReadOnlySpan<byte> value) => _walk.OnItem(key, seq, value);

    /// <inheritdoc/>
    public void OnSrchEntry(in SrchEntry entry) => _fingerprints.SrchEntry(entry);

    /// <summary>Compares the fingerprints, runs additional passes if needed, and reports deferred findings.</summary>
    /// <param name="passes">Runs additional passes over the same items and entries.</param>
    /// <param name="scope">Whether any items or entries were unreadable.</param>
    /// <param name="cancellationToken">Cancels the additional passes.</param>
    public async ValueTask FinishAsync(
        ICheckPasses passes, CheckScope scope, CancellationToken cancellationToken)
    {
        _walk.Finish();
        if (!scope.ItemsComplete)
            return;
        var differences = new ItemsCrossDifferences(_fingerprints, scope.SrchEntriesComplete);
        for (int round = 0; round < MaxRounds && differences.SelectNext(); round++)
        {
            var walk = new ItemsWalk(_super, new ItemsFindings(null), differences, null);
            await passes.PassItemsAsync(walk, cancellationToken);
            walk.Finish();
            if (differences.NeedsSrchEntries)
                await passes.PassSrchEntriesAsync(differences, cancellationToken);
            differences.EndRound();
        }

        // Order matters: entries explain link counts, link counts explain orphans, and all three explain the inode
        // count.
        differences.Entries.Evaluate(_findings);
        differences.Inodes.Finish();
        ResolveDeferred(differences);
        differences.Inodes.Evaluate(_findings);
        differences.XattrIndex.Evaluate(_findings);
        differences.Totals.Evaluate(_findings);
        differences.Srch.Evaluate(_findings);
        VerifyInodeCount(scope.ExpectedInodes);
    }

    private void ResolveDeferred(ItemsCrossDifferences differences)
    {
        foreach (var suspicion in _findings.Suspicions)
        {
            if (suspicion.Kind == DeferredFindingKind.Links)
                VerifyLinks(suspicion, differences);
            else if (Holds(suspicion, differences.Entries))
                Report(suspicion, suspicion.What!, suspicion.Severity);
        }

        if (_findings.DeferredOmitted > 0)
        {
            _findings.Report(
                "I94",
                "file system items",
                string.Empty,
                $"Something is missing or miscounted in {_findings.DeferredOmitted} more places than are listed.");
        }
    }

    private bool Holds(DeferredFinding suspicion, ItemsEntryDifferences entries)
    {
        switch (suspicion.Kind)
        {
            case DeferredFindingKind.EntryType:
                return suspicion.Count > 1 || !entries.IsBackrefWrong(suspicion.Dir, suspicion.Pos);
            case DeferredFindingKind.NotDirectory:
                return entries.StraysOf(suspicion.Ino) < suspicion.Count;
            case DeferredFindingKind.MissingInode:
                if (entries.StraysOf(suspicion.Ino) >= suspicion.Count)
                    return false;
                _findings.MissingInodes++;
                return true;
            default:
                return true;
        }
    }

    private void VerifyLinks(DeferredFinding suspicion, ItemsCrossDifferences differences)
    {
        long missing = differences.Entries.MissingBackrefsOf(suspicion.Ino);
        var verdict = suspicion.Links.Evaluate(missing, differences.Inodes.HasStrayOrphan(suspicion.Ino));
        if (verdict == LinksVerdict.Right)
            return;
        bool isLeak = verdict == LinksVerdict.NeverLinked;
        _findings.AddDefect(
            suspicion.Ino, isLeak ? KnownInodeDefects.Links | KnownInodeDefects.NeverLinked : KnownInodeDefects.Links);
        var severity = isLeak ? FindingSeverity.Warning : FindingSeverity.Error;
        Report(suspicion, suspicion.Links.Describe(verdict, missing), severity);
    }

    private void Report(DeferredFinding suspicion, string what, FindingSeverity severity) =>
        _findings.Report(suspicion.Invariant, suspicion.Structure, suspicion.Where, what, severity);

    private void VerifyInodeCount(ulong expected)
    {
        ulong seen = InodesSeen;
        if (IsExpected(seen) || IsExpected(seen - _findings.UncountedInodes))
            return;
        _findings.Report(
            "I102",
            "super block",
            "inode_count",
            $"The super block and the log trees count {expected} inodes, but there are {seen}.");

        bool IsExpected(ulong count) => count == expected || count + _findings.MissingInodes == expected;
    }
}
