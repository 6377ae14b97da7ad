using System;
using System.Collections.Generic;
using System.IO;
using System.Runtime.CompilerServices;
using System.Runtime.Versioning;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.AdminApi;
using ScoutFs.Driver;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Hosting;
using ScoutFs.Platform.Hosts;
using ScoutFs.Platform.Text;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.Windows;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.FrontEnds;

/// <summary>The Windows front end: mounts a volume on a drive letter or directory through WinFsp.</summary>
/// <remarks>WinFsp's types must not be used before <see cref="RequireWinFsp"/> has located their assembly.</remarks>
[SupportedOSPlatform("windows")]
internal sealed class WinFspFrontEnd : IFrontEnd
{
    private readonly WinFspMount _mount;

    /// <summary>Takes over a mounted drive.</summary>
    public WinFspFrontEnd(WinFspMount mount, string mountPoint)
    {
        _mount = mount;
        MountPoint = mountPoint;
    }

    /// <inheritdoc/>
    public string MountPoint { get; }

    /// <inheritdoc/>
    public string Transport => "WinFsp";

    /// <inheritdoc/>
    public string RecallWaits => _mount.RecallWaits;

    /// <inheritdoc/>
    public Task Completion => _mount.Completion;

    /// <inheritdoc/>
    public string FlushFailure => _mount.FlushFailure;

    /// <inheritdoc/>
    public RequestStatistics Statistics => _mount.Requests;

    /// <inheritdoc/>
    public IPageCacheControl Caches => _mount.Caches;

    /// <inheritdoc/>
    public bool IsReadOnly => false;

    /// <inheritdoc/>
    /// <remarks>None has the code "mount": an alert that lasts for a day would hide later ones with its code.</remarks>
    public IEnumerable<(string Code, string Message)> Problems
    {
        get
        {
            if (_mount.BlockedNotice is { } blocked)
                yield return ("recall-waiting", blocked);
            if (_mount.LostWritesNotice is { } lost)
                yield return ("writes-lost", lost);
            if (Ids?.Notice is { } stale)
                yield return ("id-map-stale", stale);
            if (Ids?.DomainNotice is { } foreign)
                yield return ("id-map-domain", foreign);
        }
    }

    /// <inheritdoc/>
    public IdMapUpkeep? Ids { get; init; }

    /// <summary>Locates WinFsp. Called once, before a volume is claimed.</summary>
    /// <exception cref="NodeException">It is missing or unsuitable.</exception>
    public static void RequireWinFsp(ILogger log)
    {
        if (WinFspInstallation.FindFault(log) is { } fault)
            throw new NodeException(fault);
    }

    /// <summary>Mounts the filesystem.</summary>
    /// <exception cref="NodeException">Windows rejects the mount.</exception>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static async Task<IFrontEnd> StartAsync(
        FileSystem fs, MountConfiguration plan, ILogger log, CancellationToken cancellationToken)
    {
        string? domain = HostDomain.FindSid();
        var ids = new CurrentIdMap(domain);
        var lastKnown = new LastKnownIds(() => Path.Combine(StateDirectory.Prepare("ids"), $"{domain}.txt"), log);
        var upkeep = new IdMapUpkeep(
            fs, ids, static token => DomainDirectory.ReadAsync(null, token), lastKnown, TimeProvider.System, log);
        await upkeep.ReloadAsync(cancellationToken);

        // A privileged process creates a global drive letter; any other creates one for its logon session. Windows
        // supports this only for local disks, but drives that the service mounts are global anyway.
        bool isForAll = MountPointPath.IsDrive(plan.MountPoint) && Environment.IsPrivilegedProcess
            && plan.Options.Windows.ShareName is null;
        var options = plan.Options.Windows.WithMemory(plan.Options.MemoryMib) with
        {
            MountPoint = isForAll ? $@"\\.\{plan.MountPoint}" : plan.MountPoint,
            IsShared = plan.Options.IsCluster,
            UsesNotifySessions = WinFspInstallation.Release is { HasFixes: true },
            Ids = ids,
        };
        try
        {
            options = await SharedSettings.ApplyAsync(fs, options, cancellationToken);
            var mount = await WinFspMount.StartAsync(fs, options, log, cancellationToken);
            return new WinFspFrontEnd(mount, plan.MountPoint) { Ids = upkeep };
        }
        catch (WinFspException exception)
        {
            throw new NodeException(exception.Message, ExitCodes.Failed, exception);
        }
    }

    /// <inheritdoc/>
    public ValueTask<(FsError Error, ulong Ino)> FindAsync(
        ReadOnlyMemory<byte> path, CancellationToken cancellationToken) =>
        _mount.FindAsync(NameText.Decode(path.Span), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> LinkAsync(
        ulong ino, ReadOnlyMemory<byte> path, CancellationToken cancellationToken) =>
        _mount.LinkAsync(ino, NameText.Decode(path.Span), cancellationToken);

    /// <inheritdoc/>
    public IReadOnlyList<ProgramRequest> ListRequests(IReadOnlySet<ulong> inos) => _mount.ListRequests(inos);

    /// <inheritdoc/>
    public void ExtendWaits(TimeSpan limit) => _mount.ExtendWaits(limit);

    /// <inheritdoc/>
    public FrontEndCounts ReadCounts()
    {
        var (requests, read, written) = _mount.ReadCounts();
        return new FrontEndCounts(requests, read, written);
    }

    /// <inheritdoc/>
    public void Apply(NodeOptions options) =>
        _mount.SetRecalls(options.Windows.RecallsFiles, options.Windows.NeverRecallingPrograms);

    /// <inheritdoc/>
    public void Unmount(bool isForced)
    {
        if (!isForced && _mount.DescribeUsers() is { Length: > 0 } users)
        {
            throw new NodeException(
                $"{MountPoint} is in use: {users} Close the files, or force the unmount.");
        }

#pragma warning disable VSTHRD002 // WinFsp's threads do not depend on this one.
        _mount.DisposeAsync().AsTask().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
    }

    /// <inheritdoc/>
    public string ExplainRemaining() => "WinFsp is still answering requests.";

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _mount.DisposeAsync();
}
