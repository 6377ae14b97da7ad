using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using ScoutFs.Cluster.Grpc.Archive;

namespace ScoutFs.Client;

/// <content>The change feed.</content>
public sealed partial class ScoutFsVolume
{
    /// <summary>Lists changed files in the order of their last change, without scanning the directory tree.</summary>
    /// <remarks>
    /// <para>To miss no change, store <see cref="ChangeBatch.Next"/> after processing each batch, and pass the stored
    /// cursor after a restart. A file appears again after later changes, but changes are coalesced: a busy file does
    /// not appear once per write.</para>
    /// <para>Changes appear once they are durable, a few seconds after an application makes them.</para>
    /// </remarks>
    /// <param name="kind">The feed to read.</param>
    /// <param name="after">The cursor to resume from; null to start at the beginning and list every file.</param>
    /// <param name="follows">True to keep returning new changes until canceled; false to end at the last durable
    /// change.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ArgumentException">The cursor belongs to another volume or feed.</exception>
    public IAsyncEnumerable<ChangeBatch> ReadChangesAsync(
        ChangeKind kind,
        ChangeCursor? after = null,
        bool follows = false,
        CancellationToken cancellationToken = default)
    {
        if (!Enum.IsDefined(kind))
            throw new ArgumentOutOfRangeException(nameof(kind), kind, "There is no such feed.");
        if (after is not null && (after.Fsid != Fsid || after.Kind != kind))
            throw new ArgumentException($"The cursor {after} belongs to another volume or feed.", nameof(after));
        var request = new WalkRequest
        {
            Index = kind == ChangeKind.Contents ? InodeIndex.DataSeq : InodeIndex.MetaSeq,
            First = after is null ? null : new InodePlace { Seq = after.Seq, Ino = after.Ino },
            Follows = follows,
        };
        return Stub.ListAsync(Stub.WalkInodes, request, piece => new[] { ToBatch(piece) }, cancellationToken);

        ChangeBatch ToBatch(InodesPiece piece) => new(
            [.. piece.Inodes.Select(static inode => new FileChange(inode.Ino, inode.Seq))],
            new ChangeCursor(Fsid, kind, piece.Next.Seq, piece.Next.Ino));
    }

    /// <summary>Changes of any kind that are not durable yet. A file that is written continuously is always among them,
    /// and never in the feed.</summary>
    /// <remarks>A call may miss some. In a cluster the other nodes commit first, so do not call it often.</remarks>
    /// <param name="committedSeq">A recent <see cref="VolumeState.CommittedSeq"/>; later changes are listed.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public IAsyncEnumerable<IReadOnlyList<FileChange>> ListUncommittedChangesAsync(
        ulong committedSeq, CancellationToken cancellationToken = default)
    {
        var request = new WalkRequest
        {
            Index = InodeIndex.MetaSeq,
            First = new InodePlace { Seq = committedSeq + 1 },
            IsUncommitted = true,
        };
        return Stub.ListAsync(Stub.WalkInodes, request, piece => new[] { ToChanges(piece) }, cancellationToken);

        static IReadOnlyList<FileChange> ToChanges(InodesPiece piece) =>
            [.. piece.Inodes.Select(static inode => new FileChange(inode.Ino, inode.Seq))];
    }
}
