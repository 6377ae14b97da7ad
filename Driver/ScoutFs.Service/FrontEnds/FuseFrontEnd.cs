using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.Versioning;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Driver;
using ScoutFs.Driver.Fuse;
using ScoutFs.Driver.Fuse.Primitives;
using ScoutFs.Driver.Fuse.Settings;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Hosting;
using ScoutFs.Service.Configuration;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.FrontEnds;

/// <summary>The Linux front end: mounts a volume on a directory through FUSE.</summary>
[SupportedOSPlatform("linux")]
internal sealed class FuseFrontEnd : IFrontEnd
{
    private readonly FuseMount _mount;
    private readonly FileSystem _fs;

    private FuseFrontEnd(FuseMount mount, FileSystem fs)
    {
        _mount = mount;
        _fs = fs;
    }

    /// <inheritdoc/>
    public string MountPoint => _mount.MountPoint;

    /// <inheritdoc/>
    public string Transport => _mount.Transport;

    /// <inheritdoc/>
    public KernelStatus Kernel => new() { FuseProtocol = _mount.Protocol, Limits = { _mount.Limits } };

    /// <inheritdoc/>
    public Task Completion => _mount.Completion;

    /// <inheritdoc/>
    public RequestStatistics Statistics => _mount.Requests;

    /// <inheritdoc/>
    public IPageCacheControl Caches => _mount.Caches;

    /// <inheritdoc/>
    public bool IsReadOnly => _mount.IsReadOnly;

    /// <summary>Mounts the filesystem.</summary>
    /// <exception cref="NodeException">The kernel rejects the mount.</exception>
    public static FuseFrontEnd Start(FileSystem fs, MountConfiguration plan, ILogger log)
    {
        var options = new FuseOptions
        {
            MountPoint = plan.MountPoint,
            Source = plan.Data,
            AllowsOthers = plan.Options.AllowsOthers,
            HasAcl = plan.Options.HasAcl,
            GeneralOptions = string.Join(',', plan.Options.General),
            RequestTimeoutSec = plan.Options.RequestTimeoutSec,
            AtimeRefreshInterval = TimeSpan.FromSeconds(plan.Options.UnseenReadsSec),
            Workers = plan.Options.Workers,
            KeepsProcessorsAwake = plan.Options.KeepsProcessorsAwake,
            UsesIoUring = plan.Options.UsesIoUring,
            IsShared = plan.Options.IsCluster,
            HasSharedMappings = plan.Options.HasSharedMappings,
            HasShareModes = plan.Options.HasShareModes,
            CachesUnderLocks = plan.Options.CachesUnderLocks,
            IsBlockMount = plan.Options.IsBlockMount,
            MaxProtocolMinor = plan.Options.MaxFuseMinor,
            CacheDelayMs = plan.Options.CacheDelayMs,
            HasClusterFileLocks = plan.Options.FileLocks != FileLockScope.Local,
            NeedsNetwork = plan.Options.NeedsNetwork,
            Recalls = RulesOf(plan.Options),
        };
        try
        {
            return new FuseFrontEnd(FuseMount.Start(fs, options, log), fs);
        }
        catch (FuseException exception)
        {
            throw new NodeException(exception.Message, ExitCodes.Failed, exception);
        }
    }

    /// <inheritdoc/>
    public ValueTask<(FsError Error, ulong Ino)> FindAsync(
        ReadOnlyMemory<byte> path, CancellationToken cancellationToken) =>
        VolumePath.FindAsync(_fs, path, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> LinkAsync(
        ulong ino, ReadOnlyMemory<byte> path, CancellationToken cancellationToken) =>
        VolumePath.LinkAsync(_fs, Caches, ino, path, cancellationToken);

    /// <inheritdoc/>
    public IReadOnlyList<ProgramRequest> ListRequests(IReadOnlySet<ulong> inos) => _mount.ListRequests(inos);

    /// <inheritdoc/>
    public FrontEndCounts ReadCounts()
    {
        var counts = _mount.ReadCounts();
        return new FrontEndCounts(counts.Operations, counts.ReadBytes, counts.WrittenBytes);
    }

    /// <inheritdoc/>
    public void Apply(NodeOptions options) => _mount.SetRecalls(RulesOf(options));

    /// <inheritdoc/>
    public void Unmount(bool isForced)
    {
        try
        {
            _mount.Unmount(isForced);
        }
        catch (FuseException exception)
        {
            throw new NodeException(exception.Message, ExitCodes.Failed, exception);
        }
    }

    /// <inheritdoc/>
    public string ExplainRemaining() => _mount.ExplainRemaining();

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _mount.DisposeAsync();

    // The default list names only Windows programs. Dropping it saves looking up the caller's process name.
    private static RecallRules RulesOf(NodeOptions options)
    {
        var never = options.Windows.NeverRecallingPrograms;
        return new RecallRules(options.Windows.RecallsFiles, never.SequenceEqual(WinFspOptions.Scanners) ? [] : never);
    }
}
