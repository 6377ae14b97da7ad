using System;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Cluster.Sessions;
using ScoutFs.Devices;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Integration.Tests.Devices;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Windows.Drives;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Primitives;
using ScoutFs.WinFsp.Host;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Win32;
using ScoutFs.WinFsp.Host.Wrapper;
using FileMode = System.IO.FileMode;

namespace ScoutFs.Integration.Tests.Windows;

/// <summary>A volume in image files as drive X: of Windows, through a simulated WinFsp.</summary>
internal sealed class WindowsDrive : IAsyncDisposable
{
    private readonly RawBlockDevice _meta;
    private readonly RawBlockDevice _data;
    private readonly Func<Task> _leave;
    private readonly WinFspMount _mount;

    private WindowsDrive(RawBlockDevice meta, RawBlockDevice data, Func<Task> leave, WinFspMount mount)
    {
        (_meta, _data, _leave, _mount) = (meta, data, leave, mount);
        Kernel = new NtCalls(mount.Host) { Caller = SimulatedDrive.System };
        Calls = new Win32Calls(Kernel);
    }

    /// <summary>Calls of the kernel.</summary>
    public NtCalls Kernel { get; }

    /// <summary>Calls of programs.</summary>
    public Win32Calls Calls { get; }

    /// <summary>The node; null in standalone mode.</summary>
    public ClusterNode? Node { get; private init; }

    /// <summary>Mounts a volume that nobody else has.</summary>
    public static async Task<WindowsDrive> MountAsync(CliImages images)
    {
        var meta = TestDisk.OpenPath(images.Meta, DeviceOpenOptions.ForWriting);
        var data = TestDisk.OpenPath(images.Data, DeviceOpenOptions.ForWriting);
        var node = await TestNode.StartAsync(meta, data);
        return new WindowsDrive(meta, data, node.UnmountAsync, await MountAsync(node.Fs, isShared: false));
    }

    /// <summary>Mounts a volume beside other nodes of this machine.</summary>
    /// <param name="images">The volume.</param>
    /// <param name="slot">Its quorum slot; null: none.</param>
    /// <param name="log">Receives the messages of the front end.</param>
    /// <param name="wrapMeta">Returns the metadata device that the node uses.</param>
    /// <param name="features">What its hello offers.</param>
    public static async Task<WindowsDrive> JoinAsync(
        CliImages images,
        int? slot,
        ILogger? log = null,
        Func<IBlockDevice, IBlockDevice>? wrapMeta = null,
        LinkFeatures features = LinkFeatures.All)
    {
        var options = DeviceOpenOptions.ForWriting with { Exclusive = false };
        var meta = TestDisk.OpenPath(images.Meta, options);
        var data = TestDisk.OpenPath(images.Data, options);
        var super = await OfflineVolume.ReadSuperAsync(
            meta, isMeta: true, AlignedBuffer.Create(FormatConstants.SmallBlockBytes), CancellationToken.None);
        QuorumSlot? own = slot is { } nr ? QuorumSlot.Of(super.QuorumConfig)[nr] : null;
        var network = new GrpcNodeNetwork(own, super.Header.Fsid, credentials: null, NullLogger.Instance)
        {
            Features = features,
        };
        await network.ListenAsync(CancellationToken.None);
        var (error, node, message) = await ClusterNode.StartAsync(
            wrapMeta?.Invoke(meta) ?? meta,
            data,
            new ClusterNodeOptions { Slot = slot },
            network,
            new NoFencing(),
            TimeProvider.System,
            new Prng(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8))),
            CancellationToken.None);
        Assert.That(error, Is.EqualTo(FsError.None), message);
        return new WindowsDrive(meta, data, LeaveAsync, await MountAsync(node!.Fs, isShared: true, log))
        {
            Node = node,
        };

        async Task LeaveAsync()
        {
            Assert.That(await node.UnmountAsync(), Is.EqualTo(FsError.None), node.IsolationReason);
            await node.DisposeAsync();
        }
    }

    /// <summary>Makes or replaces a file or a stream.</summary>
    public void Write(string name, string text) => With(
        name, Rights.AllWrite, file => Calls.WriteFile(file, Encoding.UTF8.GetBytes(text), out _), FileMode.Create);

    /// <summary>All of a short file or stream.</summary>
    public string Read(string name)
    {
        byte[] buffer = new byte[1000];
        int bytes = 0;
        With(name, Rights.AllRead, file => Calls.ReadFile(file, buffer, out bytes));
        return Encoding.UTF8.GetString(buffer, 0, bytes);
    }

    public FileInformation GetFacts(string name)
    {
        Assert.That(Calls.GetFileAttributesEx(name, out var facts), Is.Zero, name);
        return facts;
    }

    public void SetAttributes(string name, FileAttributes attributes) =>
        Assert.That(Calls.SetFileAttributes(name, (uint)attributes), Is.Zero, name);

    public void SetTimes(string name, DateTime created, DateTime written) => With(
        name, Rights.WriteAttributes,
        file => Calls.SetFileTime(file, created.ToFileTimeUtc(), 0, written.ToFileTimeUtc()));

    public void SetEa(string name, string attribute, string value) => With(name, Rights.WriteEa, file =>
    {
        byte[] list = ExtendedAttributes.ToBytes([(attribute, Encoding.UTF8.GetBytes(value))]);
        return (uint)Kernel.SetEa(file, list).Status;
    });

    /// <summary>Extended attributes; their names have no small letters, which is how Windows shows them.</summary>
    public (string Name, string Value)[] GetEas(string name)
    {
        byte[] list = new byte[ushort.MaxValue];
        With(name, Rights.ReadEa, file =>
            (uint)Kernel.QueryEa(file, names: null, isSingle: false, restarts: true, list).Status);
        return [.. ExtendedAttributes.Read(list).Select(static ea => (ea.Name, Encoding.UTF8.GetString(ea.Value)))];
    }

    /// <summary>A security descriptor as smbcacls prints it: control, owner, group and entries.</summary>
    public string[] GetSecurity(string name)
    {
        Assert.That(Calls.GetFileSecurity(name, 7, out var descriptor), Is.Zero, name);
        return
        [
            $"CONTROL:0x{(int)(descriptor!.Control | DescriptorControl.SelfRelative):x4}",
            $"OWNER:{descriptor.Owner!.Value.Text}", $"GROUP:{descriptor.Group!.Value.Text}",
            .. descriptor.Dacl!.Value.Select(static entry =>
                $"ACL:{entry.Sid.Text}:{entry.Type}/0x{(int)entry.Flags:x}/0x{entry.Mask:x8}"),
        ];
    }

    /// <summary>Replaces a security descriptor by one in the same form.</summary>
    public void SetSecurity(string name, params string[] parts)
    {
        var descriptor = new SecurityDescriptor
        {
            Control = (DescriptorControl)Convert.ToUInt16(parts[0]["CONTROL:".Length..], 16)
                & ~DescriptorControl.SelfRelative,
            Owner = new Sid(parts[1]["OWNER:".Length..]),
            Group = new Sid(parts[2]["GROUP:".Length..]),
            Dacl = [.. parts.Skip(3).Select(ParseEntry)],
        };
        Assert.That(Calls.SetFileSecurity(name, 7, descriptor), Is.Zero, name);
    }

    /// <summary>Takes the drive away and leaves the volume.</summary>
    public async ValueTask DisposeAsync()
    {
        Kernel.Activity.WaitUntilSettled();
        (int stray, int late) = (Kernel.StrayAnswers, Kernel.LateWrites);
        await _mount.DisposeAsync();
        await _leave();
        await _meta.DisposeAsync();
        await _data.DisposeAsync();
        Assert.That((stray, late), Is.EqualTo((0, 0)));
    }

    private static Task<WinFspMount> MountAsync(FileSystem fs, bool isShared, ILogger? log = null)
    {
        SimulatedHost.Install();
        var options = new WinFspOptions { MountPoint = "X:", IsShared = isShared };
        return SimulatedDrive.MountAsync(fs, options, log ?? NullLogger.Instance);
    }

    // ACL:S-1-1-0:0/0x0/0x00120089
    private static Ace ParseEntry(string text)
    {
        string[] fields = text.Split(':', '/');
        return new Ace(
            byte.Parse(fields[2], CultureInfo.InvariantCulture),
            (AceFlags)Convert.ToByte(fields[3], 16),
            Convert.ToUInt32(fields[4], 16),
            new Sid(fields[1]));
    }

    private void With(string name, uint access, Func<NtFile, uint> use, FileMode mode = FileMode.Open)
    {
        const FileShare everybody = FileShare.ReadWrite | FileShare.Delete;
        uint error = Calls.CreateFile(name, access, everybody, mode, out var file, OpenFlags.BackupSemantics);
        Assert.That(error, Is.Zero, name);
        error = use(file!);
        _ = Calls.CloseHandle(file!);
        Assert.That(error, Is.Zero, name);
    }

    // Nobody dies here.
    private sealed class NoFencing : IFencing
    {
        public ValueTask<bool> FenceAsync(FenceRequest request, CancellationToken cancellationToken) => new(false);
    }
}
