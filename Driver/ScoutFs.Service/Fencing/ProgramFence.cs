using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Fencing;
using ScoutFs.Cluster.Runtime.Transport;
using ScoutFs.Hosting;
using ScoutFs.Service.Logging;

namespace ScoutFs.Service.Fencing;

/// <summary><c>fence=program</c>: runs the administrator's program, which fences through a PDU or the storage, for
/// example.</summary>
/// <remarks>The program gets its parameters in the environment. It exits with status 0 only if the mount can never
/// write to either device again; any other result is a failure.</remarks>
/// <param name="path">Absolute path.</param>
/// <param name="timeout">Time after which a run is killed.</param>
/// <param name="time">Clock.</param>
/// <param name="log">Receives the program's output.</param>
/// <param name="configurationFolder">The folder of the host's configuration file; null: unknown.</param>
internal sealed class ProgramFence(
    string path, TimeSpan timeout, TimeProvider time, ILogger log, string? configurationFolder = null) : IFenceAgent
{
    private readonly FenceProgram _program = new(path, timeout, time)
    {
        ConfigurationFolder = configurationFolder,
        OnOutput = line => log.FenceProgramSays(path, line),
    };

    /// <summary>Lists the addresses at which other hosts reach this one.</summary>
    public Func<IReadOnlySet<string>> ListOwnAddresses { get; init; } = HostAddresses.Others;

    /// <inheritdoc/>
    public string Name => "program";

    /// <inheritdoc/>
    public string Remedy => $"Check {_program.FilePath}";

    /// <inheritdoc/>
    public Task JoinAsync(IReadOnlyList<VolumeHolder> others, CancellationToken cancellationToken) =>
        FenceProgramFile.FindFault(_program.FilePath) is { } fault
            ? throw new NodeException(fault, ExitCodes.Usage)
            : Task.CompletedTask;

    /// <inheritdoc/>
    public async Task<FenceResult> TryAsync(FenceRequest request, CancellationToken cancellationToken)
    {
        // Otherwise this host would power itself off after every boot.
        string address = request.AddressText;
        if (ListOwnAddresses().Contains(address))
            return new FenceResult(false, $"{address} is this host, so {_program.FilePath} is not run against it.");
        string? failure = await _program.FenceAsync(request, cancellationToken);
        return new FenceResult(failure is null, failure ?? $"{_program.FilePath} has confirmed it.");
    }

    /// <inheritdoc/>
    public Task<FenceCheck> CheckAsync(ulong rid, string address, CancellationToken cancellationToken) =>
        _program.CheckAsync(address, cancellationToken);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
