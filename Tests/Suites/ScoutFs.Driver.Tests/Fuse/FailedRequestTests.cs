using System.IO;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Operations;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Driver.Fuse.Settings;
using ScoutFs.Testing;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>A request that fails or is canceled leaves nothing behind in the front end or in the kernel.</summary>
[Platform("Linux")]
internal sealed class FailedRequestTests : MountedFixture
{
    private const uint ReadWrite = 2;

    private FuseOperations _operations = null!;

    [Test]
    [CancelAfter(60_000)]
    public async Task BufferedWrite_CanceledWhileItWaitsForTheInode_HasItsPagesDropped(
        CancellationToken cancellationToken)
    {
        // A file stands for the connection, and collects the notifications.
        string path = Path.GetTempFileName();
        using var device = File.OpenHandle(
            path, FileMode.Open, FileAccess.ReadWrite, FileShare.None, FileOptions.DeleteOnClose);
        ulong ino = await MakeFileAsync("f", Random(3 * 4096));

        // Without FUSE_DIRECT_IO_ALLOW_MMAP, as before Linux 6.6, O_RDWR files are written through the page cache.
        await InitializeAsync(new FuseNotifier(device), flags2: 0);
        var opened = (await AskAsync(FuseOpcode.Open, ino, ReadWrite)).Read<FuseOpenOut>();
        Assert.That(opened.OpenFlags & FuseOpenOut.DirectIo, Is.Zero);

        var write = new FuseWriteIn { Handle = opened.Handle, Offset = Block, Length = 4096 };
        var reply = await CancelWhileSuspendedAsync(FuseOpcode.Write, ino, write, new byte[4096]);
        Assert.That(reply.Errno, Is.EqualTo(ErrnoMap.Of(FsError.Cancelled)));

        byte[] sent = new byte[Unsafe.SizeOf<FuseInvalidateInode>()];
        while (await RandomAccess.ReadAsync(device, sent, Unsafe.SizeOf<FuseOutHeader>(), cancellationToken) == 0)
            await Task.Delay(1, cancellationToken);
        var dropped = MemoryMarshal.Read<FuseInvalidateInode>(sent);
        Assert.That((dropped.Node, dropped.Offset, dropped.Length), Is.EqualTo((ino, 4096L, 4096L)));
    }

    [TestCase(FuseOpcode.Create)]
    [TestCase(FuseOpcode.MkNod)]
    public async Task Creation_WhoseCommitIsNotAwaited_LeavesTheInodeUnused(FuseOpcode opcode)
    {
        await InitializeAsync(new FuseNotifier(null), generalOptions: "dirsync");
        _ = await CreateAsync("takes the locks");

        // The request's deadline has passed. Only the commit has to wait, and so notices.
        var request = opcode == FuseOpcode.Create
            ? new FakeRequest().Ask(opcode, Root, new FuseCreateIn { Flags = ReadWrite, Mode = RegularMode }, "f\0"u8)
            : new FakeRequest().Ask(opcode, Root, new FuseMkNodIn { Mode = RegularMode }, "f\0"u8);
        await InterruptAsync(request);
        var flushes = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        ((HeldDevice)Meta).Hold = flushes;
        await _operations.HandleAsync(request);
        flushes.SetResult();
        Assert.That(request.Errno, Is.EqualTo(ErrnoMap.Io));
        var (error, ino, _) = await Fs.LookupAsync(Root, Name("f"), None);
        Assert.That((error, Fs.IsInUse(ino)), Is.EqualTo((FsError.None, false)));

        // Only a file that nothing has open for writing is read through the page cache.
        var opened = (await AskAsync(FuseOpcode.Open, ino, 0U)).Read<FuseOpenOut>();
        Assert.That(opened.OpenFlags & FuseOpenOut.DirectIo, Is.Zero);
    }

    [Test]
    public async Task Listing_WhoseFirstRequestIsCanceled_DoesNotEndWhereAnEarlierOneDid()
    {
        await InitializeAsync(new FuseNotifier(null));
        _ = await CreateAsync("old");
        var read = new FuseReadIn { Length = 4096 };
        Assert.That((await AskAsync(FuseOpcode.ReadDir, Root, read)).Errno, Is.Zero);
        _ = await CreateAsync("new");

        var dots = await CancelWhileSuspendedAsync(FuseOpcode.ReadDir, Root, read);
        Assert.That(dots.Errno, Is.Zero);
        var rest = await AskAsync(FuseOpcode.ReadDir, Root, read with { Offset = 2 });
        Assert.That(Encoding.Latin1.GetString(rest.ReplyPayload), Does.Contain("old").And.Contain("new"));
    }

    protected override async Task<(IBlockDevice Meta, IBlockDevice Data)> FormatAsync()
    {
        var (meta, data) = await base.FormatAsync();
        return (new HeldDevice(meta), data);
    }

    private static async Task InterruptAsync(FakeRequest request)
    {
        Assert.That(request.Interrupt(request.Header.Unique), Is.True);
        await Task.Delay(Timeout.Infinite, request.Interrupted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task InitializeAsync(FuseNotifier notifier, uint flags2 = uint.MaxValue, string generalOptions = "")
    {
        var options = new FuseOptions { MountPoint = "/nowhere", IsShared = true, GeneralOptions = generalOptions };
        _operations = new FuseOperations(Fs, options, notifier, "");
        var init = new FuseInitIn { Major = 7, Minor = 45, Flags = uint.MaxValue, Flags2 = flags2 };
        Assert.That((await AskAsync(FuseOpcode.Init, 0, init)).Errno, Is.Zero);
    }

    // While the mount's lease is expired every operation waits, as it would for a cluster lock.
    private async Task<FakeRequest> CancelWhileSuspendedAsync<T>(
        FuseOpcode opcode, ulong node, T arguments, byte[]? payload = null)
        where T : unmanaged
    {
        Node.Mount.Lease.Require();
        var request = new FakeRequest().Ask(opcode, node, arguments, payload);
        var handled = _operations.HandleAsync(request);
        await InterruptAsync(request);
        await handled;
        Node.Mount.Lease.Extend(long.MaxValue);
        return request;
    }

    private async Task<FakeRequest> AskAsync<T>(FuseOpcode opcode, ulong node, T arguments)
        where T : unmanaged
    {
        var request = new FakeRequest().Ask(opcode, node, arguments);
        await _operations.HandleAsync(request);
        request.End();
        return request;
    }

    private sealed class HeldDevice(IBlockDevice device) : PassingDevice(device)
    {
        public TaskCompletionSource? Hold { get; set; }

        public override async ValueTask<FsError> FlushAsync(CancellationToken cancellationToken)
        {
            if (Hold is { } hold)
                await hold.Task.WaitAsync(CancellationToken.None);
            return await base.FlushAsync(cancellationToken);
        }
    }
}
