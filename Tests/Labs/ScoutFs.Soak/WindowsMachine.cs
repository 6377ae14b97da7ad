using System;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging.Abstractions;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Model;
using ScoutFs.Testing.Nodes;
using ScoutFs.Testing.Windows.Model;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Offline.Check;
using ScoutFs.WinFsp.Host;
using ScoutFs.WinFsp.Host.Calls;

namespace ScoutFs.Soak;

/// <summary>Random calls of Windows programs on a new volume, which must be clean afterwards.</summary>
internal static class WindowsMachine
{
    private static readonly CancellationToken None = CancellationToken.None;

    /// <summary>Runs one seed.</summary>
    public static CrashResult Run(ulong seed, int countCalls)
    {
#pragma warning disable VSTHRD002 // Each run has a thread, and the engine uses others.
        string? failure = RunAsync(seed, countCalls).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        return new CrashResult { Seed = seed, CountOperations = countCalls, Failure = failure };
    }

    private static async Task<string?> RunAsync(ulong seed, int countCalls)
    {
        var (meta, data) = await TestNode.FormatAsync();
        var node = await TestNode.StartAsync(meta, data);

        // A new volume is root's alone.
        _ = await node.Fs.SetAttributesAsync(
            FormatConstants.RootIno, new AttributeChanges { Permissions = 0x1ff }, None);
        SimulatedHost.Install();
        var mount = await WinFspMount.StartAsync(
            node.Fs, new WinFspOptions { MountPoint = "X:" }, NullLogger.Instance, None);
        string? failure = null;
        try
        {
            new NtfsMachine(new NtCalls(mount.Host), seed).Run(countCalls);
        }
        catch (Exception exception) when (exception is InvalidDataException or TimeoutException)
        {
            failure = exception.Message;
        }

        await mount.DisposeAsync();
        await node.UnmountAsync();
        var report = await VolumeChecker.CheckAsync(meta, data, new CheckOptions(), null, None);
        await data.DisposeAsync();
        await meta.DisposeAsync();
        return failure ?? (report.Findings.Count == 0 ? null : string.Join("; ", report.Findings.Take(5)));
    }
}
