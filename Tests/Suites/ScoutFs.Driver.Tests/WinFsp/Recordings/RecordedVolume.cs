using System;
using System.Linq;
using System.Runtime.InteropServices;
using System.Security.AccessControl;
using System.Threading;
using System.Threading.Tasks;
using Fsp;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ScoutFs.Driver.WinFsp.Hosting;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Windows.Recordings;
using ScoutFs.Volume.Blocks;
using ScoutFs.WinFsp.Host;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Wrapper;
using FileInfo = Fsp.Interop.FileInfo;

namespace ScoutFs.Driver.Tests.WinFsp.Recordings;

/// <summary>A volume as drive X:, with the files that the recordings begin with.</summary>
internal sealed class RecordedVolume : IAsyncDisposable
{
    // Their names are said to need Windows.
    private const AccessControlSections AllSections = (AccessControlSections)
        (SecuritySections.Dacl | SecuritySections.Owner | SecuritySections.Group);

    private const ulong FirstTime = (ulong)RecordedText.T0;

    private readonly IBlockDevice _meta;
    private readonly IBlockDevice _data;
    private readonly TestNode _node;
    private readonly WinFspMount _mount;

    private RecordedVolume(IBlockDevice meta, IBlockDevice data, TestNode node, WinFspMount mount)
    {
        _meta = meta;
        _data = data;
        _node = node;
        _mount = mount;
        Calls = new NtCalls(mount.Host);
    }

    /// <summary>Programs that use it.</summary>
    public NtCalls Calls { get; }

    private FileSystemBase Files => _mount.Host.FileSystem();

    /// <summary>Makes and mounts one.</summary>
    /// <param name="isCaseSensitive">Case counts in names.</param>
    /// <param name="isCached">Windows keeps contents in memory.</param>
    public static async Task<RecordedVolume> MakeAsync(bool isCaseSensitive, bool isCached)
    {
        SimulatedHost.Install(new FakeTimeProvider());
        var (meta, data) = await TestNode.FormatAsync(20_000, 100_000);
        var node = await TestNode.StartAsync(meta, data, reservedMetaBlocks: 0);
        var mount = await WinFspMount.StartAsync(
            node.Fs,
            new WinFspOptions { MountPoint = "X:", IsCaseSensitive = isCaseSensitive, IsCached = isCached },
            NullLogger.Instance,
            static host =>
            {
                SimulatedHost.RemoveGuard(host);
                SimulatedHost.RepeatCreations(host, OpenReparse.SetInOpen);
            },
            TimeProvider.System,
            CancellationToken.None,
            SimulatedHost.IsOfAdministrator,
            SimulatedHost.DisableCache);
        var volume = new RecordedVolume(meta, data, node, mount);
        RecordedLine[] files = [.. RecordedFiles.TreeLines().Select(static line => new RecordedLine(line))];
        foreach (var file in files)
            await volume.AddAsync(file);

        // At last, since what was made in a directory has changed it.
        foreach (var file in files.Where(static file => file.Words[1] != "stream"))
            volume.Finish(file);
        return volume;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _mount.DisposeAsync();
        await _node.UnmountAsync();
        await _data.DisposeAsync();
        await _meta.DisposeAsync();
    }

    private async Task AddAsync(RecordedLine file)
    {
        string path = RecordedText.ParseText(file.Words[0])!;
        if (path == "\\")
            return;
        bool isStream = file.Words[1] == "stream";
        uint type = file.Words[1] == "directory" ? FileSystemBase.FILE_DIRECTORY_FILE : 0;
        const uint creates = 2u << 24;
        byte[] attributes = file.Has("ea") ? ExtendedAttributes.ToBytes(file.Attributes("ea")) : [];
        var pinned = GCHandle.Alloc(attributes, GCHandleType.Pinned);
        Expect(
            Files.CreateEx(
                path, type | creates, (uint)AccessRights.All, 0, isStream ? null : DescriptorOf(file), 0,
                attributes.Length == 0 ? 0 : pinned.AddrOfPinnedObject(), (uint)attributes.Length, false, out _,
                out object? made, out var info, out _),
            path);
        pinned.Free();
        byte[] contents = file.Has("data") ? RecordedText.ParseData(file["data"]) : [];
        if (isStream)
            Write(made, contents);
        else if (contents.Length > 0)
            _ = await _node.Fs.WriteAsync(info.IndexNumber, 0, contents, false, false, CancellationToken.None);
        if (file.Has("reparse"))
            Expect(Files.SetReparsePoint(null, made, path, Convert.FromHexString(file["reparse"])), path);
        Close(made);
    }

    private void Finish(RecordedLine file)
    {
        const uint opens = 1u << 24;
        string path = RecordedText.ParseText(file.Words[0])!;
        Expect(
            Files.Open(
                path, opens | FileSystemBase.FILE_OPEN_REPARSE_POINT, (uint)AccessRights.All, out _, out object? opened,
                out FileInfo _, out _),
            path);
        if (path == "\\")
            Expect(Files.SetSecurity(null, opened, AllSections, DescriptorOf(file)), path);
        Expect(
            Files.SetBasicInfo(
                null, opened, (uint)file.Number("attributes"), FirstTime, FirstTime, FirstTime, FirstTime, out _),
            path);
        Close(opened);
    }

    private void Write(object? stream, byte[] contents)
    {
        var pinned = GCHandle.Alloc(contents, GCHandleType.Pinned);
        Expect(
            Files.Write(
                null, stream, pinned.AddrOfPinnedObject(), 0, (uint)contents.Length, false, false, out _, out _),
            "stream");
        pinned.Free();
    }

    private void Close(object? file)
    {
        Files.Cleanup(null, file, null, 0);
        Files.Close(null, file);
    }

    private static byte[] DescriptorOf(RecordedLine file) => Sddl.Parse(file.Text("sd")!).ToBytes();

    private static void Expect(int status, string path)
    {
        if (status != FileSystemBase.STATUS_SUCCESS)
            throw new InvalidOperationException($"{path} cannot be made: {RecordedText.Status(status)}");
    }
}
