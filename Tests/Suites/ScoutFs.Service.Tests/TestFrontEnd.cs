using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver;
using ScoutFs.Hosting;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.FrontEnds;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests;

/// <summary>A mount point that exists in memory only.</summary>
internal sealed class TestFrontEnd : IFrontEnd
{
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _refused = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Who uses it; empty: nobody.</summary>
    public string User { get; set; } = "";

    /// <summary>Who has it in a namespace of mounts of its own; empty: nobody.</summary>
    public string RemainingUser { get; set; } = "";

    /// <summary>Somebody was told that it is in use.</summary>
    public Task Refused => _refused.Task;

    /// <summary>It was taken off by force.</summary>
    public bool WasForced { get; private set; }

    /// <inheritdoc/>
    public string MountPoint => "/mnt/test";

    /// <inheritdoc/>
    public string Transport => "memory";

    /// <inheritdoc/>
    public IEnumerable<(string Code, string Message)> Problems { get; set; } = [];

    /// <inheritdoc/>
    public Task Completion => _completion.Task;

    /// <inheritdoc/>
    public RequestStatistics Statistics { get; set; } = new(TimeProvider.System, static _ => null);

    /// <summary>The volume; set when it is mounted.</summary>
    public FileSystem Fs { get; set; } = null!;

    /// <inheritdoc/>
    public IPageCacheControl Caches { get; } = new TestFileCaches();

    /// <inheritdoc/>
    public bool IsReadOnly { get; set; }

    /// <inheritdoc/>
    public ValueTask<(FsError Error, ulong Ino)> FindAsync(
        ReadOnlyMemory<byte> path, CancellationToken cancellationToken) =>
        VolumePath.FindAsync(Fs, path, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<FsError> LinkAsync(
        ulong ino, ReadOnlyMemory<byte> path, CancellationToken cancellationToken) =>
        VolumePath.LinkAsync(Fs, Caches, ino, path, cancellationToken);

    /// <summary>What programs wait for.</summary>
    public List<ProgramRequest> Requests { get; } = [];

    /// <inheritdoc/>
    public IReadOnlyList<ProgramRequest> ListRequests(IReadOnlySet<ulong> inos) =>
        [.. Requests.Where(request => inos.Contains(request.Ino))];

    /// <inheritdoc/>
    public FrontEndCounts ReadCounts() => new(3, 4096, 8192);

    /// <summary>Options that changed while it was mounted.</summary>
    public NodeOptions? Applied { get; private set; }

    /// <inheritdoc/>
    public void Apply(NodeOptions options) => Applied = options;

    /// <summary>Runs at the start of each unmount, and may block.</summary>
    public Action? Unmounting { get; set; }

    /// <inheritdoc/>
    public void Unmount(bool isForced)
    {
        Unmounting?.Invoke();
        if (User.Length > 0 && !isForced)
        {
            _ = _refused.TrySetResult();
            throw new NodeException($"/mnt/test is in use by {User}.");
        }

        WasForced |= isForced;
        if (RemainingUser.Length == 0 || isForced)
            End();
    }

    /// <inheritdoc/>
    public string ExplainRemaining() => $"{RemainingUser} has it.";

    /// <summary>Somebody else unmounts.</summary>
    public void End() => _completion.TrySetResult();

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        End();
        return default;
    }
}
