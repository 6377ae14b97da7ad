using System.Threading.Tasks;
using Google.Protobuf;
using Grpc.Core;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Archive;

/// <content>Restoring inodes by number, in the same way on Linux and Windows.</content>
internal sealed partial class ArchiveService
{
    private const string ValidName = "A name must not be empty, \".\" or \"..\", or contain \"/\" or NUL.";
    private const int MinorBits = 20;
    private const uint MinorMask = (1 << MinorBits) - 1;

    /// <inheritdoc/>
    public override Task<CreateInodeReply> CreateInode(CreateInodeRequest request, ServerCallContext context) =>
        ChangeAsync(context, volume => volume.UseAsync(request.DirectoryIno, async _ =>
        {
            uint type = request.Mode & FileMode.TypeMask;
            if (type is not (FileMode.Regular or FileMode.Directory or FileMode.Symlink or FileMode.Fifo
                or FileMode.Socket or FileMode.CharDevice or FileMode.BlockDevice))
                throw ArchiveFailure.Of(FsError.Invalid, "The mode has no valid file type.");

            // The engine would treat an empty name as a request for a temporary file.
            if (request.Name.IsEmpty)
                throw ArchiveFailure.Of(FsError.Invalid, ValidName);
            var (error, ino, _, _) = await volume.Fs.CreateInUseAsync(
                request.DirectoryIno,
                request.Name.Memory,
                type | (request.Mode & FileMode.PermissionMask),
                ToStoredDevice(request.Device),
                request.Target.Memory,
                new Creator(0, 0, volume.Fs.Now),
                volume.Cancelled,
                new CreationOptions([], 0, InheritsAcl: false));
            if (error == FsError.None)
                volume.Fs.Close(ino, hasNoLinks: false);
            else if (error == FsError.Exists)
                ino = await FindSameAsync(volume, request);
            else
                ArchiveFailure.Require(error, $"{ValidName} A symbolic link needs a target without NUL.");
            await DropNameAsync(volume, request.DirectoryIno, request.Name);
            return new CreateInodeReply { Ino = ino, IsNew = error == FsError.None };
        }));

    /// <inheritdoc/>
    public override Task<CreateLinkReply> LinkInode(LinkInodeRequest request, ServerCallContext context) =>
        ChangeAsync(context, volume => volume.UseAsync(request.DirectoryIno, _ => volume.UseAsync(
            request.Ino,
            async _ =>
            {
                var (error, _) = await volume.Fs.LinkAsync(
                    request.Ino, request.DirectoryIno, request.Name.Memory, isUnnamed: false, volume.Cancelled);
                if (error == FsError.NotPermitted)
                    throw ArchiveFailure.Of(error, "A directory cannot have hard links.");
                if (error == FsError.Exists)
                {
                    (error, ulong found, var _) = await volume.Fs.LookupAsync(
                        request.DirectoryIno, request.Name.Memory, volume.Cancelled);
                    if (error == FsError.None && found != request.Ino)
                        throw ArchiveFailure.Of(FsError.Exists, "Another file has that name.");
                }

                ArchiveFailure.Require(error, ValidName);
                volume.FrontEnd.Caches.DropAttributes(request.Ino);
                await DropNameAsync(volume, request.DirectoryIno, request.Name);
                return new CreateLinkReply();
            })));

    /// <inheritdoc/>
    public override Task<SetFileReply> SetPosixAttributes(PosixAttributesRequest request, ServerCallContext context) =>
        ChangeAsync(context, volume => volume.UseAsync(request.Ino, async item =>
        {
            var changes = new AttributeChanges
            {
                Uid = request.Uid,
                Gid = request.Gid,
                Permissions = InodeAccess.IsSymlink(item) ? null : request.Mode & FileMode.PermissionMask,
                Atime = ToTimespec(request.Atime),
                Mtime = ToTimespec(request.Mtime),
            };
            var (error, _) = await volume.Fs.SetAttributesAsync(request.Ino, changes, volume.Cancelled);
            ArchiveFailure.Require(error);
            volume.FrontEnd.Caches.DropAttributes(request.Ino);
            return new SetFileReply();
        }));

    /// <inheritdoc/>
    public override Task<SpecialFile> ReadSpecialFile(FileRequest request, ServerCallContext context) => RunAsync(
        context, volume => volume.UseAsync(request.Ino, item => ReadSpecialAsync(volume, request.Ino, item)));

    private static async Task<SpecialFile> ReadSpecialAsync(VolumeCall volume, ulong ino, InodeItem item)
    {
        if (!InodeAccess.IsSymlink(item))
            return new SpecialFile { Device = ToLinuxDevice(item.Rdev) };
        var (error, target) = await volume.Fs.ReadSymlinkAsync(ino, volume.Cancelled);
        ArchiveFailure.Require(error);
        return new SpecialFile { Target = ToBytes(target) };
    }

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
