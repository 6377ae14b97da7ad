using System;
using System.Buffers;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Links;
using ScoutFs.Driver.WinFsp.Names;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Data;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.WinFsp;

/// <summary>Size and name of a volume.</summary>
internal readonly record struct VolumeSizeAndLabel(ulong TotalBytes, ulong FreeBytes, string Label);

/// <summary>What requests of Windows mean for the filesystem: paths and bytes in, statuses and bytes out, without a
/// call to WinFsp or the system.</summary>
/// <remarks>
/// <para>WinFsp checks rights itself, by the security descriptors that it gets here. Retention and quota are the
/// engine's.</para>
/// <para>Any number of requests may be handled at a time. One that finds everything in memory completes at once;
/// whoever calls decides how to wait for others.</para>
/// </remarks>
internal sealed partial class WinFspOperations : IDisposable
{
    private const int CachedInodes = 1 << 16;

    private static readonly byte[] LabelXattr = "user.scoutfs.label"u8.ToArray();

    private readonly FileSystem _fs;
    private readonly IShareModes? _shares;
    private volatile WinFspOptions _options;
    private readonly NameLookup _names;
    private readonly PathWalk _paths;
    private readonly WindowsMetadataCache _traits;
    private readonly IdMap _ids;
    private readonly RecallWaiters _recalls;
    private readonly LinkTargets _links;
    private readonly OpenFiles _open = new();

    /// <summary>Creates the operations of a mount.</summary>
    /// <param name="fs">The filesystem.</param>
    /// <param name="options">How it appears.</param>
    /// <param name="time">Clock for waits.</param>
    /// <exception cref="ArgumentException">An identifier of a user or group is none.</exception>
    public WinFspOperations(FileSystem fs, WinFspOptions options, TimeProvider time)
    {
        _fs = fs;
        _shares = fs.Shares;
        _options = options;
        _ids = new IdMap(options.Ids, options.DomainSid);
        _traits = new WindowsMetadataCache(fs, CachedInodes);
        _recalls = new RecallWaiters(fs, time);
        Unanswered = new PendingRequests(time);
        Evictions = new NameEvictions(time);
        _links = new LinkTargets(fs, options.SymlinkRoot);
        var map = options.HasMacNames ? NameMap.Sfm : NameMap.Sfu;
        var upcase = options.IsCaseSensitive ? UpcaseTable.Exact : UpcaseTable.OfSystem;
        var indexes = options.IsCaseSensitive
            ? null
            : new CaseFoldIndexCache(fs, map, upcase, options.MaxFoldedNames, options.FoldedNameBytes)
            {
                TooLarge = directory => NameIndexTooLarge(directory),
            };
        _names = new NameLookup(fs, map, upcase, indexes);
        _paths = new PathWalk(fs, _names, _traits);
        if (!options.IsShared)
            return;
        Elsewhere = new RemoteChangeWatcher(fs, _open, map, time);
        fs.SetCaches(Elsewhere);
    }

    /// <summary>Looks what other nodes change; null: there are none.</summary>
    public RemoteChangeWatcher? Elsewhere { get; }

    /// <summary>Requests that the system has not got an answer to yet, but for the archive's.</summary>
    public PendingRequests Unanswered { get; }

    /// <summary>What the directory of the domain says of users and groups.</summary>
    public DirectoryIds Directory
    {
        set => _ids.Directory = value;
    }

    /// <summary>Names the program of a process, "" when it has ended.</summary>
    public Func<int, string> ProgramOf { get; set; } = static _ => "";

    /// <summary>Says whether a process still runs.</summary>
    public Func<int, bool> IsRunning
    {
        set => _recalls.IsRunning = value;
    }

    /// <summary>Called with the path of an open file that somebody changed without the system.</summary>
    public Action<string> Changed { get; set; } = static _ => { };

    /// <summary>Called with the path of a name that a file has got without the system.</summary>
    public Action<string> Linked { get; set; } = static _ => { };

    /// <summary>Called with a directory that has so many names that case counts in it.</summary>
    public Action<ulong> NameIndexTooLarge { get; set; } = static _ => { };

    /// <summary>Called with a path that cannot be opened: for the system it is that of another file, which is
    /// open.</summary>
    public Action<string> NamesCollide { get; set; } = static _ => { };

    /// <summary>Called with the path of a file that was to be deleted, and why it was not.</summary>
    public Action<string, NtStatus> DeletionFailed { get; set; } = static (_, _) => { };

    /// <summary>Called with an identifier that has no number on the volume: its files are nobody's for Linux.</summary>
    public Action<string> IdMissing { get; set; } = static _ => { };

    /// <summary>Called with the path of a file whose contents a program begins to wait for.</summary>
    public Action<string> RecallBegun { get; set; } = static _ => { };

    /// <summary>Called with the path of a file whose contents are not brought from the archive for who wants
    /// them.</summary>
    public Action<string> RecallRefused { get; set; } = static _ => { };

    /// <summary>Called with the path of a file for whose contents somebody has waited in vain.</summary>
    public Action<string> RecallTimedOut { get; set; } = static _ => { };

    /// <summary>Called with the path of a file that does not have what a program has changed through a mapping, and
    /// why.</summary>
    public Action<string, NtStatus> WriteLost { get; set; } = static (_, _) => { };

    /// <summary>Reads size, free space and label.</summary>
    public async ValueTask<NtResult<VolumeSizeAndLabel>> GetVolumeAsync(CancellationToken cancellationToken)
    {
        var (error, space) = await _fs.GetSpaceAsync(cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        (error, byte[] label) = await _fs.GetXattrAsync(FormatConstants.RootIno, LabelXattr, cancellationToken);
        if (error is not (FsError.None or FsError.NoXattr))
            return StatusMap.Of(error);
        return new VolumeSizeAndLabel(
            space.TotalDataBlocks * FormatConstants.SmallBlockBytes,
            space.AvailableDataBlocks * FormatConstants.SmallBlockBytes,
            label.Length > 0 ? System.Text.Encoding.UTF8.GetString(label) : _options.Label);
    }

    /// <summary>Sets the label; an empty one gives the volume the configured one again.</summary>
    /// <remarks>The system asks without saying for whom. It lets programs do that who have the volume itself open for
    /// writing, as administrators alone can, or its root directory: users may have that, too.</remarks>
    /// <returns>Size and name; AccessDenied when it may be a user who asks.</returns>
    public async ValueTask<NtResult<VolumeSizeAndLabel>> SetLabelAsync(string label, CancellationToken cancellationToken)
    {
        if (_open.IsOpenOfUser(FormatConstants.RootIno, AccessRights.WriteData))
            return NtStatus.AccessDenied;
        byte[]? value = label.Length > 0 ? System.Text.Encoding.UTF8.GetBytes(label) : null;
        var error = await StoreXattrAsync(FormatConstants.RootIno, LabelXattr, value, cancellationToken);
        return error == FsError.None
            ? await GetVolumeAsync(cancellationToken)
            : StatusMap.Of(error);
    }

    /// <summary>Files that programs have open, and the processes that opened them.</summary>
    public List<(string Path, int ProcessId)> ListUsed() => _open.ListUsed();

    /// <summary>Ends whatever waits for the archive, and does not wait for it any more.</summary>
    public void EndRecalls() => _recalls.End();

    /// <summary>Says who brings contents from the archive, from now on.</summary>
    /// <param name="recallsFiles">Programs do at all.</param>
    /// <param name="neverRecalling">Names of programs that do not, without ".exe".</param>
    public void SetRecalls(bool recallsFiles, ImmutableArray<string> neverRecalling) => _options = _options with
    {
        RecallsFiles = recallsFiles,
        NeverRecallingPrograms = neverRecalling,
    };

    /// <summary>The volume is not mounted any more: ends the uses of files that the system did not close.</summary>
    public void Dispose()
    {
        _recalls.Dispose();
        foreach (var file in _open.Clear())
        {
            ReleaseClaim(file);
            _fs.Close(file.Ino, hasNoLinks: false);
        }
    }

    private bool IsRefused(ReadOnlySpan<char> name) => _options.RefusesDeviceNames && DeviceNames.IsOne(name);

    private static byte[] RentName() => ArrayPool<byte>.Shared.Rent(NameLookup.BufferBytes);

    private static void ReturnName(byte[] buffer) => ArrayPool<byte>.Shared.Return(buffer);

    /// <summary>Reads what Windows is told of an open file.</summary>
    public ValueTask<NtResult<FileStat>> GetFactsAsync(OpenFile file, CancellationToken cancellationToken) =>
        TryGetFacts(file, out var facts) ? new(facts) : GetFactsSlowAsync(file, cancellationToken);

    private async ValueTask<NtResult<FileStat>> GetFactsSlowAsync(OpenFile file, CancellationToken cancellationToken)
    {
        var (error, item) = await _fs.GetAttributesAsync(file.Ino, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        ulong blocks = file.Stream is null ? await _fs.CountPreallocatedAsync(file.Ino, item, cancellationToken) : 0;
        var (status, facts) = await DescribeAsync(file, item, cancellationToken);
        if (blocks != 0)
        {
            ulong bytes = AllocatedBytesOf(item, item.Size) + (blocks * FormatConstants.SmallBlockBytes);
            facts = facts with { AllocatedBytes = Math.Max(facts.AllocatedBytes, bytes) };
        }

        return new NtResult<FileStat>(status, facts);
    }

    // An inode and what its xattrs say.
    private async ValueTask<(FsError Error, InodeItem Item, WindowsMetadata Traits)> GetTraitsAsync(
        ulong ino, CancellationToken cancellationToken)
    {
        var (error, item) = await _fs.GetAttributesAsync(ino, cancellationToken);
        if (error != FsError.None)
            return (error, item, WindowsMetadata.None);
        (error, var traits) = await _traits.GetAsync(ino, item, cancellationToken);
        return (error, item, traits);
    }

    private ValueTask<NtResult<FileStat>> DescribeAsync(
        OpenFile file, InodeItem item, CancellationToken cancellationToken)
    {
        if (file.IsPlain)
            return DescribeAsync(file.Ino, item, file.Directory, file.IsDotName, cancellationToken);
        return file.Stream is null
            ? DescribeWithSpaceAsync(file, item, cancellationToken)
            : DescribeStreamAsync(file, item, cancellationToken);
    }

    // Space that is taken ahead counts: programs look whether they have got it.
    private async ValueTask<NtResult<FileStat>> DescribeWithSpaceAsync(
        OpenFile file, InodeItem item, CancellationToken cancellationToken)
    {
        var (status, facts) = await DescribeAsync(
            file.Ino, item, file.Directory, file.IsDotName, cancellationToken);
        if (file.HasWrittenSince && file.ShownWriteTime != 0)
            facts = facts with { WriteTime = file.ShownWriteTime };
        return new NtResult<FileStat>(
            status, facts with { AllocatedBytes = Math.Max(facts.AllocatedBytes, file.TakenBytes) });
    }

    // What Windows is told of an inode; the directory is that of the name by which it was found.
    private ValueTask<NtResult<FileStat>> DescribeAsync(
        ulong ino, in InodeItem item, ulong directory, bool isDotName, CancellationToken cancellationToken) =>
        FindPlainTraits(ino, item) is { } traits
            ? new(FactsOf(ino, item, traits, isDotName))
            : DescribeSlowAsync(ino, item, directory, isDotName, cancellationToken);

    private async ValueTask<NtResult<FileStat>> DescribeSlowAsync(
        ulong ino, InodeItem item, ulong directory, bool isDotName, CancellationToken cancellationToken)
    {
        var (error, traits) = await _traits.GetAsync(ino, item, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        if (!InodeAccess.IsSymlink(item))
            return FactsOf(ino, item, traits, isDotName);
        (error, byte[] target) = await _fs.ReadSymlinkAsync(ino, cancellationToken);
        if (error != FsError.None)
            return StatusMap.Of(error);
        uint tag = traits.ReparseData.IsEmpty
            ? ReparsePoint.SymlinkTagOf(target, _options.SymlinkRoot)
            : TagOf(item, traits);
        bool isDirectory = traits.IsDirectoryLink
            ?? await _links.LeadsToDirectoryAsync(directory, target, cancellationToken);
        bool isOfLinux = traits.IsDirectoryLink is null && traits.LinkDataBytes == 0;
        ulong size = isOfLinux ? (ulong)target.Length : ContentsOf(traits.LinkDataBytes);
        return FactsOf(ino, item, traits, isDotName, isDirectory, size, tag);
    }

    private static uint TagOf(in InodeItem item, WindowsMetadata traits) => traits.ReparseData.IsEmpty
        ? ReparsePoint.TagOf(item.Mode.Value)
        : ReparsePoint.TagOf(traits.ReparseData.Span);

    // Not for symlinks.
    private FileStat FactsOf(ulong ino, in InodeItem item, WindowsMetadata traits, bool isDotName) =>
        FactsOf(ino, item, traits, isDotName, InodeAccess.IsDirectory(item), item.Size, TagOf(item, traits));

    private FileStat FactsOf(
        ulong ino, in InodeItem item, WindowsMetadata traits, bool isDotName, bool isDirectory, ulong size, uint tag)
    {
        if (isDirectory)
            size = 0;
        return new FileStat
        {
            Attributes = AttributesOf(item, traits, isDirectory, isDotName, tag != 0),
            ReparseTag = tag,
            AllocatedBytes = AllocatedBytesOf(item, size),
            SizeBytes = size,
            CreationTime = traits.Dos is { CreationTime: > 0 } dos ? dos.CreationTime : FileTimes.Of(item.Crtime),
            AccessTime = FileTimes.Of(item.Atime),
            WriteTime = FileTimes.Of(item.Mtime),
            ChangeTime = FileTimes.Of(item.Ctime),
            Ino = ino,
            Links = item.Nlink,
            EaBytes = traits.EaBytes,
        };
    }

    // NTFS has no holes below 64 KiB, and programs expect that contents whose end they have set have their space. Where
    // the system keeps contents in memory it goes by that space, and no hole may show.
    private ulong AllocatedBytesOf(in InodeItem item, ulong size)
    {
        const ulong leastHole = (64 << 10) / FormatConstants.SmallBlockBytes;
        if (item.OfflineBlocks != 0UL && !_options.CountsOfflineSpace)
            return item.OnlineBlocks * FormatConstants.SmallBlockBytes;
        ulong blocks = item.OnlineBlocks + item.OfflineBlocks;
        ulong needed = FileIoContext.BlocksOf(size);
        if (blocks < needed && (_options.IsCached || needed - blocks < leastHole))
            blocks = needed;
        return blocks * FormatConstants.SmallBlockBytes;
    }

    private WindowsAttributes AttributesOf(
        in InodeItem item, WindowsMetadata traits, bool isDirectory, bool isDotName, bool isReparsePoint)
    {
        var attributes = KeptAttributes(item, traits, isDirectory, isDotName);
        if (InodeAccess.IsRetained(item))
            attributes |= WindowsAttributes.ReadOnly;
        if (isDirectory)
            attributes |= WindowsAttributes.Directory;
        if (isReparsePoint)
            attributes |= WindowsAttributes.ReparsePoint;
        attributes |= traits.Pin;
        if (InodeAccess.IsRegular(item))
        {
            if (item.OnlineBlocks + item.OfflineBlocks < FileIoContext.BlocksOf(item.Size))
                attributes |= WindowsAttributes.Sparse;
            if (item.OfflineBlocks != 0UL)
            {
                attributes |= WindowsAttributes.Offline | WindowsAttributes.RecallOnDataAccess
                    | WindowsAttributes.NotContentIndexed;
            }
        }

        return attributes == 0 ? WindowsAttributes.Normal : attributes;
    }

    // What a program has set, or would keep if it set one of them. A file that nobody on Linux may write is read-only
    // until a program says otherwise: only then can it be deleted.
    private WindowsAttributes KeptAttributes(
        in InodeItem item, WindowsMetadata traits, bool isDirectory, bool isDotName)
    {
        const uint anybodyWrites = 0x92;
        if (traits.Dos is { } dos)
            return dos.Attributes;
        bool isReadOnly = (item.Mode & anybodyWrites) == 0 && traits.NtDescriptor is null
            && (InodeAccess.IsRegular(item) || InodeAccess.IsDirectory(item)) && traits.ReparseData.IsEmpty;
        return DefaultAttributes(isDirectory, isDotName) | (isReadOnly ? WindowsAttributes.ReadOnly : 0);
    }

    private WindowsAttributes DefaultAttributes(bool isDirectory, bool isDotName) =>
        (isDirectory ? 0 : WindowsAttributes.Archive)
        | (isDotName && _options.HidesDotFiles ? WindowsAttributes.Hidden : 0);
}
