using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.AdminApi.Archive;

namespace ScoutFs.Client;

/// <content>The change feed.</content>
public sealed partial class ScoutFsVolume
{
    /// <summary>Files that have changed, in the order of their last change, without a walk through the tree.</summary>
    /// <remarks>
    /// <para>No change is missed when you store <see cref="ChangeBatch.Next"/> after you have dealt with a batch, and
    /// give the last one that was stored after a restart. A file comes again after each later change, so that one which
    /// changes all the time comes now and then, not each time.</para>
    /// <para>Changes come when they are durable: some seconds after a program has made them.</para>
    /// </remarks>
    /// <param name="kind">Which changes.</param>
    /// <param name="after">Where to go on; null: at the beginning, with every file that there is.</param>
    /// <param name="follows">Go on with what changes later, until it is cancelled; else end with what is durable now.
    /// </param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="ArgumentException">The place is one of another volume or feed.</exception>
    public IAsyncEnumerable<ChangeBatch> ReadChangesAsync(
        ChangeKind kind,
        ChangeCursor? after = null,
        bool follows = false,
        CancellationToken cancellationToken = default)
    {
        if (!Enum.IsDefined(kind))
            throw new ArgumentOutOfRangeException(nameof(kind), kind, "There is no such feed.");
        if (after is not null && (after.Fsid != Fsid || after.Kind != kind))
            throw new ArgumentException($"{after} is a place in the feed of another volume or kind.", nameof(after));
        var request = new WalkRequest
        {
            Index = kind == ChangeKind.Contents ? InodeIndex.DataSeq : InodeIndex.MetaSeq,
            First = after is null ? null : new InodePlace { Seq = after.Seq, Ino = after.Ino },
            Follows = follows,
        };
        return ListAsync(
            _node.Archive.WalkInodesAsync(request, cancellationToken),
            piece => new ChangeBatch(
                [.. piece.Inodes.Select(static inode => new FileChange(inode.Ino, inode.Seq))],
                new ChangeCursor(Fsid, kind, piece.Next.Seq, piece.Next.Ino)),
            cancellationToken);
    }

    /// <summary>Changes of any kind that are not durable yet. A file that is written continuously is always among them,
    /// and never in the feed.</summary>
    /// <remarks>A call may miss some. In a cluster the other nodes commit first, so do not call it often.</remarks>
    /// <param name="committedSeq">A recent <see cref="VolumeState.CommittedSeq"/>; later changes are listed.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public IAsyncEnumerable<IReadOnlyList<FileChange>> ListUncommittedChangesAsync(
        ulong committedSeq, CancellationToken cancellationToken = default)
    {
        var request = new WalkRequest
        {
            Index = InodeIndex.MetaSeq,
            First = new InodePlace { Seq = committedSeq + 1 },
            IsUncommitted = true,
        };
        return ListAsync(
            _node.Archive.WalkInodesAsync(request, cancellationToken), ToChanges, cancellationToken);

        static IReadOnlyList<FileChange> ToChanges(InodesPiece piece) =>
            [.. piece.Inodes.Select(static inode => new FileChange(inode.Ino, inode.Seq))];
    }
}
