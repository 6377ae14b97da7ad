using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Contents;
using ScoutFs.Archiver.Deleting;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Archiving;

/// <summary>Copies small files into containers. Thread-safe.</summary>
internal sealed class ContainerPacker(
    IArchiveVolume volume, ArchiveView store, ArchiveSettings settings, TimeProvider time)
{
    // A single file is cheaper as an object of its own: that needs no index.
    private const int MinMembers = 2;
    private const int MaxNameBytes = 4000;
    private const ulong BlockBytes = 4096;

    // Files are read from the volume in slices of this size.
    private const int SliceBytes = 8 << 20;

    /// <summary>Whether a file is small, online and without holes. Holes need the map of a separate object.</summary>
    public bool Takes(InodeState inode) => inode.Size > 0 && inode.Size <= settings.SmallFileSize
        && inode.OfflineBlocks == 0 && inode.OnlineBlocks * BlockBytes >= inode.Size;

    /// <summary>Copies files that it <see cref="Takes"/>. The copies are durable after the store's next
    /// flush.</summary>
    /// <returns>The copies by inode number; none in an archive of format 1. Files that have changed or cannot be read
    /// are left out, and so are those of a container that the store refuses while it accepts other objects.</returns>
    public async Task<IReadOnlyDictionary<ulong, CopyRecord>> PackAsync(
        ulong fsid,
        IReadOnlyCollection<InodeDescription> files,
        IReadOnlyDictionary<ulong, Placement?> placements,
        CancellationToken cancellationToken)
    {
        var copies = new ConcurrentDictionary<ulong, CopyRecord>();
        if (files.Count < MinMembers
            || await StoreMark.ReadAsync(store, cancellationToken) is not { AllowsContainers: true } mark)
            return copies;

        // Archivers that do not know format 4 would take a larger container for a damaged one.
        long maxBytes = mark.Format >= StoreMark.IndexFormat ? settings.ContainerSize : ContainerImage.MaxBytes;

        // A store gets whole containers.
        var groups = (await NameAsync(files, cancellationToken))
            .GroupBy(file => placements.GetValueOrDefault(file.Inode.Ino)?.Stores)
            .SelectMany(same => Split(same, maxBytes))
            .Where(group => group.Count >= MinMembers);
        await Parallel.ForEachAsync(
            groups, Concurrency.Of(settings.ParallelCount, cancellationToken), async (group, cancellation) =>
        {
            foreach (var (ino, copy) in await WriteAsync(fsid, group, cancellation))
                copies[ino] = copy;
        });
        return copies;
    }

    private static IEnumerable<List<PackedFile>> Split(IEnumerable<PackedFile> files, long maxBytes)
    {
        var group = new List<PackedFile>();
        long bytes = ContainerImage.EndBytes;
        foreach (var file in files)
        {
            long space = ContainerImage.SpaceOf(file.Name, file.Inode.Size);
            if (bytes + space > maxBytes)
            {
                yield return group;
                (group, bytes) = ([], ContainerImage.EndBytes);
            }

            group.Add(file);
            bytes += space;
        }

        yield return group;
    }

    // Sorted by path: the files of a directory are usually recalled together.
    private async Task<IEnumerable<PackedFile>> NameAsync(
        IEnumerable<InodeDescription> files, CancellationToken cancellationToken)
    {
        var folders = new Dictionary<ulong, string?> { [InodeState.RootIno] = "" };
        var named = new List<PackedFile>();
        foreach (var file in files)
        {
            string? name = null;
            if (file.Links is [var link, ..])
            {
                if (!folders.TryGetValue(link.Directory, out string? folder))
                    folders[link.Directory] = folder = await FindFolderAsync(link.Directory, cancellationToken);
                name = folder is null ? null : NameText.Escape(folder + RecordText.Decode(link.Name));
            }

            if (name is null || Encoding.UTF8.GetByteCount(name) > MaxNameBytes)
                name = $"lost+found/{file.Inode.Ino}";
            named.Add(new PackedFile(name, file.Inode));
        }

        return named.OrderBy(file => file.Name, StringComparer.Ordinal);
    }

    private async Task<string?> FindFolderAsync(ulong ino, CancellationToken cancellationToken)
    {
        var paths = await Attempt.OrDefaultAsync(
            () => volume.ListPathsAsync(ino, cancellationToken), VolumeCallException.IsOfInode);
        return paths is [var path, ..] ? path.Trim('/') + "/" : null;
    }

    private async Task<IEnumerable<(ulong Ino, CopyRecord Copy)>> WriteAsync(
        ulong fsid, List<PackedFile> group, CancellationToken cancellationToken)
    {
        string key = ContainerKey.New(fsid, time.GetUtcNow());
        try
        {
            var index = await new ContainerWriter(store, key, settings.ReadsBack).WriteAsync(
                ReadAsync(group, cancellationToken),
                group.Sum(file => ContainerImage.SpaceOf(file.Name, file.Inode.Size)),
                cancellationToken);
            return index.Select(member => (member.Ino, member.ToCopy(key)));
        }
        catch (VolumeCallException exception) when (exception.Fault == VolumeFault.Changed)
        {
            return [];
        }
        catch (StoreException)
        {
            // A store that takes nothing ends the batch here.
            await store.ProbeAsync(fsid, cancellationToken);
            await DeletionExecutor.DiscardUnpublishedAsync(store, [key, ContainerKey.IndexOf(key)], cancellationToken);
            return [];
        }
    }

    private async IAsyncEnumerable<(MemberRecord, ReadOnlyMemory<byte>)> ReadAsync(
        List<PackedFile> group, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        int count = 0;
        foreach (var slice in Split(group, SliceBytes))
        {
            var read = await volume.ReadFilesAsync([.. slice.Select(file => file.Inode)], cancellationToken);
            count += read.Count;
            foreach (var file in slice)
            {
                if (read.TryGetValue(file.Inode.Ino, out var data))
                    yield return (MemberOf(file, data.Span), data);
            }
        }

        if (count < MinMembers)
            throw new VolumeCallException(VolumeFault.Changed, "Too few files of a container are unchanged.");
    }

    private static MemberRecord MemberOf(PackedFile file, ReadOnlySpan<byte> data) => new()
    {
        Ino = file.Inode.Ino,
        Version = file.Inode.DataVersion,
        Bytes = (ulong)data.Length,
        Sha256 = ContentsPiece.HashOf(data),
        Name = file.Name,
        Mode = file.Inode.Mode,
        Uid = file.Inode.Uid,
        Gid = file.Inode.Gid,
        Mtime = file.Inode.Mtime.Seconds,
    };

    private sealed record PackedFile(string Name, InodeState Inode);
}
