using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using Google.Protobuf;
using Grpc.Core;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Archive;

/// <summary>Creates the inodes and links that an archive agent restores, as archive.proto describes.</summary>
internal static class InodeCreation
{
    private const string ValidName = "A name must not be empty, \".\" or \"..\", or contain \"/\" or NUL.";
    private const string ValidNameAndTarget = $"{ValidName} A symbolic link needs a target without NUL.";
    private const int MinorBits = 20;
    private const uint MinorMask = (1 << MinorBits) - 1;

    /// <summary>Serves CreateInode.</summary>
    public static Task<CreateInodeReply> CreateNamedAsync(VolumeCall volume, CreateInodeRequest request) =>
        volume.UseAsync(request.DirectoryIno, async _ =>
        {
            RequireTypeAndName(request);
            var (error, ino, _, _) = await CreateAsync(volume, request, request.Name);
            if (error == FsError.None)
                volume.Fs.Close(ino, hasNoLinks: false);
            return await FinishCreateAsync(volume, request, error, ino);
        });

    /// <summary>Serves CreateInodeAtomically, and returns its last reply.</summary>
    /// <param name="volume">The call.</param>
    /// <param name="pieces">Its request.</param>
    /// <param name="replies">Its response.</param>
    /// <param name="unmounting">Canceled when the volume is being unmounted.</param>
    public static async Task<CreateInodeReply> CreateAtomicallyAsync(
        VolumeCall volume,
        IAsyncStreamReader<AtomicInodePiece> pieces,
        IServerStreamWriter<CreateInodeReply> replies,
        CancellationToken unmounting)
    {
        if (!await pieces.MoveNext(volume.Cancelled) || pieces.Current.Inode is not { } request)
            throw ArchiveFailure.Of(FsError.Invalid, "The first message must describe the inode.");
        RequireTypeAndName(request);
        if ((request.Mode & FileMode.TypeMask) == FileMode.Directory)
            throw ArchiveFailure.Of(FsError.Invalid, "A directory cannot exist without a name. Use CreateInode.");
        var first = await volume.UseAsync(request.DirectoryIno, _ => FindOrCreateUnnamedAsync(volume, request));
        try
        {
            await replies.WriteAsync(first, volume.Cancelled);
            var links = await ReadLinksAsync(pieces, volume.Cancelled);
            if (!first.IsNew)
                return first;
            if (links is null)
                throw ArchiveFailure.Of(FsError.Invalid, "The stream lacks is_complete, so the inode is deleted.");

            // A client that is killed now must not leave the file with only some of its names.
            var named = await NameAsync(volume with { Cancelled = unmounting }, request, first.Ino, links);
            await replies.WriteAsync(named, volume.Cancelled);
            return named;
        }
        finally
        {
            if (first.IsNew)
                volume.Fs.Close(first.Ino, hasNoLinks: false);
        }
    }

    /// <summary>Adds a hard link to an inode that the caller holds, unless it has that link.</summary>
    public static Task<CreateLinkReply> LinkAsync(VolumeCall volume, ulong ino, LinkInodeRequest link) =>
        volume.UseAsync(link.DirectoryIno, async _ =>
        {
            var (error, _) = await volume.Fs.LinkAsync(
                ino, link.DirectoryIno, link.Name.Memory, isUnnamed: false, volume.Cancelled);
            if (error == FsError.NotPermitted)
                throw ArchiveFailure.Of(error, "A directory cannot have hard links.");
            if (error == FsError.Exists)
            {
                (error, ulong found, var _) = await volume.Fs.LookupAsync(
                    link.DirectoryIno, link.Name.Memory, volume.Cancelled);
                if (error == FsError.None && found != ino)
                    throw ArchiveFailure.Of(FsError.Exists, "Another file has that name.");
            }

            ArchiveFailure.Require(error, ValidName);
            volume.FrontEnd.Caches.DropAttributes(ino);
            await DropNameAsync(volume, link.DirectoryIno, link.Name);
            return new CreateLinkReply();
        });

    /// <summary>Reads the target of a symbolic link, or the number of a device.</summary>
    public static async Task<SpecialFile> ReadSpecialAsync(VolumeCall volume, ulong ino, InodeItem item)
    {
        if (!InodeAccess.IsSymlink(item))
            return new SpecialFile { Device = ToLinuxDevice(item.Rdev) };
        var (error, target) = await volume.Fs.ReadSymlinkAsync(ino, volume.Cancelled);
        ArchiveFailure.Require(error);
        return new SpecialFile { Target = ByteString.CopyFrom(target) };
    }

    private static void RequireTypeAndName(CreateInodeRequest request)
    {
        if ((request.Mode & FileMode.TypeMask) is not (FileMode.Regular or FileMode.Directory or FileMode.Symlink
            or FileMode.Fifo or FileMode.Socket or FileMode.CharDevice or FileMode.BlockDevice))
            throw ArchiveFailure.Of(FsError.Invalid, "The mode has no valid file type.");

        // The engine would treat an empty name as a request for a temporary file.
        if (request.Name.IsEmpty)
            throw ArchiveFailure.Of(FsError.Invalid, ValidName);
    }

    private static ValueTask<CreatedInode> CreateAsync(
        VolumeCall volume, CreateInodeRequest request, ByteString name) => volume.Fs.CreateInUseAsync(
        request.DirectoryIno,
        name.Memory,
        request.Mode & (FileMode.TypeMask | FileMode.PermissionMask),
        ToStoredDevice(request.Device),
        request.Target.Memory,
        new Creator(0, 0, volume.Fs.Now),
        volume.Cancelled,
        new CreationOptions([], 0, InheritsAcl: false));

    // Takes the result of the operation that was to give a new inode its name.
    private static async Task<CreateInodeReply> FinishCreateAsync(
        VolumeCall volume, CreateInodeRequest request, FsError error, ulong ino)
    {
        if (error == FsError.Exists)
            ino = await FindSameAsync(volume, request);
        else
            ArchiveFailure.Require(error, ValidNameAndTarget);
        await DropNameAsync(volume, request.DirectoryIno, request.Name);
        return new CreateInodeReply { Ino = ino, IsNew = error == FsError.None };
    }

    // The caller must close a new inode, which deletes it unless it has got a name.
    private static async Task<CreateInodeReply> FindOrCreateUnnamedAsync(VolumeCall volume, CreateInodeRequest request)
    {
        var (error, _, _) = await volume.Fs.LookupAsync(request.DirectoryIno, request.Name.Memory, volume.Cancelled);
        if (error == FsError.None)
            return await FinishCreateAsync(volume, request, FsError.Exists, 0);
        ArchiveFailure.Require(error == FsError.NotFound ? FsError.None : error, ValidName);
        (error, ulong ino, var _, var _) = await CreateAsync(volume, request, ByteString.Empty);
        ArchiveFailure.Require(error, ValidNameAndTarget);
        volume.Fs.ShowToAgents(ino);
        return new CreateInodeReply { Ino = ino, IsNew = true };
    }

    // Null: the client has not declared the inode complete.
    private static async Task<List<LinkInodeRequest>?> ReadLinksAsync(
        IAsyncStreamReader<AtomicInodePiece> pieces, CancellationToken cancellationToken)
    {
        var links = new List<LinkInodeRequest>();
        bool isComplete = false;
        while (await pieces.MoveNext(cancellationToken))
        {
            links.AddRange(pieces.Current.Links);
            isComplete = pieces.Current.IsComplete;
        }

        return isComplete ? links : null;
    }

    private static Task<CreateInodeReply> NameAsync(
        VolumeCall volume, CreateInodeRequest request, ulong ino, List<LinkInodeRequest> links) =>
        volume.UseAsync(request.DirectoryIno, async _ =>
        {
            var (error, _) = await volume.Fs.LinkAsync(
                ino, request.DirectoryIno, request.Name.Memory, isUnnamed: true, volume.Cancelled);
            var reply = await FinishCreateAsync(volume, request, error, ino);
            foreach (var link in reply.IsNew ? links : [])
                await LinkAsync(volume, ino, link);
            return reply;
        });

    private static async Task<ulong> FindSameAsync(VolumeCall volume, CreateInodeRequest request)
    {
        var (error, ino, item) = await volume.Fs.LookupAsync(
            request.DirectoryIno, request.Name.Memory, volume.Cancelled);
        ArchiveFailure.Require(error);
        var special = await ReadSpecialAsync(volume, ino, item);
        bool isSame = (item.Mode & FileMode.TypeMask) == (request.Mode & FileMode.TypeMask)
            && special.Target == request.Target && special.Device == request.Device;
        return isSame
            ? ino
            : throw ArchiveFailure.Of(FsError.Exists, "The name exists with a different file type or target.");
    }

    private static Task DropNameAsync(VolumeCall volume, ulong directory, ByteString name) =>
        volume.FrontEnd.Caches.DropNameAsync(directory, name.ToByteArray()).WaitAsync(volume.Cancelled);

    // The volume stores a 12-bit major above a 20-bit minor; makedev(3) puts the major between the minor's bits.
    private static ulong ToLinuxDevice(uint stored) =>
        (stored & 0xff) | (stored >> MinorBits << 8) | ((stored & MinorMask & ~0xffU) << 12);

    private static uint ToStoredDevice(ulong device) => device <= uint.MaxValue
        ? (uint)((device & 0xff) | ((device & 0xfff00) << 12) | ((device >> 12) & 0xfff00))
        : throw ArchiveFailure.Of(FsError.Invalid, "A device's major must fit in 12 bits and its minor in 20.");
}
