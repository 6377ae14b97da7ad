using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Coherence;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Driver.WinFsp.Waiting;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;

namespace ScoutFs.Driver.WinFsp.Opens;

/// <summary>Gives the opens of a file's hard links one path, where Windows would otherwise cache the file twice.
/// </summary>
/// <remarks>A cluster needs none of this: it caches no sizes, and <see cref="Contents.MappedWrites"/> guards all pages.
/// </remarks>
internal sealed class LinkPaths(
    FileSystem fs, WinFspOptions options, OpenFiles open, NameBinder binder, TimeProvider time)
{
    private readonly ResentOpens _redirects = new(TimeSpan.FromSeconds(15), time);

    /// <summary>Whether a redirected open may be on its way.</summary>
    public bool HasRedirects => _redirects.HasOpens;

    /// <summary>Notes that an open has arrived. A link to which it was redirected may have been replaced since.
    /// </summary>
    /// <returns>The inode that it must get; 0 if it was not redirected.</returns>
    public ulong TakeExpected(in OpenRequest request) =>
        HasRedirects ? _redirects.Remove(request.Path, request.ProcessId) : 0;

    /// <summary>Notes that an open will be sent again, and which inode it must get; 0: any.</summary>
    public void Expect(string path, int processId, ulong ino)
    {
        if (ino != 0)
            _redirects.Add(path, processId, ino);
    }

    /// <summary>Decides whether an open may have the path that it asks for.</summary>
    /// <returns>Success; Retry with the path to use instead; SharingViolation if it needs another path and cannot have
    /// it; FileInvalid if the file was deleted since the lookup.</returns>
    public async ValueTask<NtResult<string?>> ChooseAsync(
        OpenRequest request, ulong ino, PathKey key, CancellationToken cancellationToken)
    {
        var uses = ShareClaims.BitsOf(request.Granted) & ~ShareBits.Deletes;
        if (options.IsShared || uses == ShareBits.None || !PathParts.StreamOf(request.Path).IsEmpty
            || PathAlias.LengthIn(request.Path) != 0 || !open.Contains(ino)
            || FindRival(ino, key, uses.HasFlag(ShareBits.Writes)) is not ({ } rival, bool isUnsafe))
        {
            return NtStatus.Success;
        }

        if ((await fs.GetAttributesAsync(ino, cancellationToken)).Item.Nlink == 0U)
            return NtStatus.FileInvalid;

        // A delete or rename would act on the other name.
        if (request.MayRetry && rival.Key != default && (request.Granted & AccessRights.Delete) == 0
            && !await binder.IsStaleAsync(rival, cancellationToken))
        {
            Expect(rival.Path, request.ProcessId, ino);
            return new(NtStatus.Retry, rival.Path);
        }

        return isUnsafe ? NtStatus.SharingViolation : NtStatus.Success;
    }

    // Nothing guards the pages of an open from the time when the file had one link.
    private static bool HasUnguardedPages(OpenFile file, bool writes) => file.HadOneLink
        && ((file is { IsCached: true, HasNoHandle: false }
                && (file.MayWriteData || (writes && file.Shares.HasFlag(ShareBits.Reads))))
            || (writes && file.MayHaveDirtyPages && (file.HasQueriedSize || file.IsCached)));

    // Finds an open by another path whose cache concerns a new open, and whether separate caches could lose data.
    private (OpenFile? Rival, bool IsUnsafe) FindRival(ulong ino, PathKey key, bool writes)
    {
        var files = open.ListOf(ino).FindAll(
            static file => file is { Stream: null, IsDirectory: false } && file.AliasOf == default);
        if (files.Find(file => file.Key != key && HasUnguardedPages(file, writes)) is { } caching)
            return (caching, true);
        if (!options.IsCached || files.Exists(file => HasUnguardedPages(file, writes)))
            return default;

        // Each path has a cached size, at which programs append. Successive writers therefore use the same one.
        var writer = files.FindLast(static file => file is { MayWriteData: true, HasNoHandle: false });
        var oldest = files.FindLast(static file => !file.HasNoHandle && (file.Granted & AccessRights.Delete) == 0);
        var chosen = writer ?? (writes ? oldest : null);
        return (chosen?.Key == key ? null : chosen, writes && writer is not null);
    }
}
