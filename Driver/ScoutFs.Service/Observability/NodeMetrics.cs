using System;
using System.Collections.Generic;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Hosting;
using ScoutFs.Service.Lifecycle;

namespace ScoutFs.Service.Observability;

/// <summary>The node's metrics, as <see cref="System.Diagnostics.Metrics"/> instruments for any in-process collector
/// and as text for Prometheus.</summary>
internal sealed class NodeMetrics : IDisposable
{
    /// <summary>Name of the meter.</summary>
    public const string MeterName = "scoutfs";

    /// <summary>The metric that says how old the values of the instruments are.</summary>
    public static readonly (string Name, string Description) Stale = (
        "scoutfs_metrics_stale_seconds",
        "Age of a request for metrics that the mount has not answered; 0 if there is none.");

    // A scrape waits for both in turn. The leader reports the space, so it is the first value to be late.
    private static readonly TimeSpan SpaceTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan SamplesTimeout = TimeSpan.FromSeconds(1);

    private readonly VolumeNode _node;
    private readonly Meter _meter = new(MeterName);
    private readonly BoundedRefresh<Space> _space;
    private readonly BoundedRefresh<IReadOnlyList<MetricSample>> _samples;

    /// <summary>Creates the instruments of a node.</summary>
    public NodeMetrics(VolumeNode node, TimeProvider time)
    {
        _node = node;
        _space = new(new Space(), () => _node.ReadSpaceAsync(CancellationToken.None), SpaceTimeout, time);
        _samples = new([], () => Task.FromResult(MetricsText.Read(_meter)), SamplesTimeout, time);
        _ = _meter.CreateObservableGauge(
            "healthy",
            () => _node.Condition is (NodeState.Mounted, "") ? 1L : 0L,
            description: "1 while /healthz answers 200.");
        _ = _meter.CreateObservableGauge(
            "commit_running_seconds",
            () => (_node.Mount?.Transaction.CommitAgeNs ?? 0) / 1_000_000_000,
            description: "Age of the commit that is in progress; 0 if there is none.");
        _ = _meter.CreateObservableGauge(
            "device_io_pending",
            () => _node.DeviceHealth.Select(static device => new Measurement<long>(
                device.PendingCount, new KeyValuePair<string, object?>("device", device.Role))),
            description: "Requests that a device has not completed yet.");
        _ = _meter.CreateObservableGauge(
            "state", ReadStates, description: "1 for the state that the node is in.");
        Count("operations", "Filesystem requests from the OS.", () => _node.Counts.Operations);
        Count("read_bytes", "Bytes of file data read.", () => _node.Counts.ReadBytes);
        Count("written_bytes", "Bytes of file data written.", () => _node.Counts.WrittenBytes);
        Count("commits", "Transactions committed.", () => _node.CountCommits);
        _ = _meter.CreateObservableGauge(
            "waiting_for_data",
            () => (long)_node.WaitingCount,
            description: "Operations that are blocked on offline data.");
        OfCluster("term", "Term of the leader.", static cluster => (long)cluster.Term);
        OfCluster("leading", "1 if this node is the leader.", static cluster => cluster.IsLeading ? 1 : 0);
        OfCluster("connected", "1 while the node has a leader.", static cluster => cluster.Leader.Length > 0 ? 1 : 0);
        OfCluster("locks", "Cluster locks that the mount holds.", static cluster => (long)cluster.Locks);
        OfCluster("lock_waits", "Operations that wait for a lock.", static cluster => (long)cluster.LockWaits);
        _ = _meter.CreateObservableGauge(
            "cluster_session_seconds", ReadSessions, description: "Age of each mount's session, on the leader's node.");
        _ = _meter.CreateObservableGauge(
            "certificate_expiry_timestamp_seconds",
            () => (_node.ClusterStatus?.CertificateExpiresAtMs ?? 0) / 1000,
            description: "Unix time at which the node's certificate or its CA expires; 0 without TLS.");
        _ = _meter.CreateObservableGauge(
            "frozen", () => _node.Mount?.IsFrozen == true ? 1L : 0L, description: "1 while the volume is frozen.");
        Count("fences", "Mounts that this node has fenced.", () => (ulong)(_node.Fences?.FencedCount ?? 0));
        _ = _meter.CreateObservableGauge(
            "fence_wait_seconds",
            () => ReadFences(wait => (long)(time.GetUtcNow() - wait.Since).TotalSeconds),
            description: "Time that a mount has waited to be fenced; \"scoutfs status\" shows the next step.");
        _ = _meter.CreateObservableGauge(
            "fence_tries",
            () => ReadFences(static wait => wait.TryCount),
            description: "Attempts to fence a mount.");
        OfScrub("running", "1 while this node scrubs.", static scrub => scrub.State == ScrubState.Running ? 1 : 0);
        OfScrub(
            "verified_bytes",
            "Metadata that the current or last scrub has verified.",
            static scrub => (long)scrub.VerifiedBytes);
        OfScrub(
            "total_bytes", "Estimate of the metadata that a scrub verifies.", static scrub => (long)scrub.TotalBytes);
        OfScrub(
            "findings",
            "Findings of the current scrub, or of the last complete one if it had more.",
            static scrub => (long)Math.Max(scrub.FindingCount, scrub.CompletedFindingCount));
        OfScrub(
            "completed_timestamp_seconds",
            "Unix time at which the last scrub on this node completed; 0 if none has.",
            static scrub => scrub.CompletedAtMs / 1000);
        Gauge("meta_total_bytes", "Size of the metadata device.", space => space.TotalMetaBytes);
        Gauge("meta_free_bytes", "Free space of the metadata device.", space => space.FreeMetaBytes);
        Gauge("data_total_bytes", "Size of the data device.", space => space.TotalDataBytes);
        Gauge("data_free_bytes", "Free space of the data device.", space => space.FreeDataBytes);
        Gauge("inodes", "Inodes in use.", space => space.Inodes);
        _ = _meter.CreateObservableGauge(
            "memory_bytes", ReadMemory, description: "Memory use of the daemon, by component.");
        _ = _meter.CreateObservableCounter(
            "events", ReadEvents, description: "Engine counters, by name.");
    }

    /// <summary>Returns all metrics in the Prometheus text format.</summary>
    /// <remarks>If the mount hangs, the instruments keep their last values, and <see cref="Stale"/> rises.</remarks>
    public async Task<string> ToTextAsync(CancellationToken cancellationToken)
    {
        var spaceAge = await _space.RefreshAsync(cancellationToken);
        var samplesAge = await _samples.RefreshAsync(cancellationToken);
        return await MetricsText.WriteAsync(_samples.Value, AddOthers, cancellationToken);

        void AddOthers(Prometheus.IMetricFactory factory)
        {
            factory.CreateGauge(Stale.Name, Stale.Description, [])
                .Set(Math.Max(spaceAge.TotalSeconds, samplesAge.TotalSeconds));
            foreach (var family in LatencyFamily.All)
                family.Export(_node, factory);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();

    private void Count(string name, string description, Func<ulong> read) =>
        _ = _meter.CreateObservableCounter(name, () => (long)read(), description: description);

    // Omitted until the space is known, because zeros would look like a full volume.
    private void Gauge(string name, string description, Func<Space, ulong> read) => _ = _meter.CreateObservableGauge(
        name,
        () => _space.Value is { TotalMetaBytes: > 0 } space ? new[] { new Measurement<long>((long)read(space)) } : [],
        description: description);

    private void OfCluster(string name, string description, Func<ClusterStatus, long> read) =>
        _ = _meter.CreateObservableGauge(
            "cluster_" + name,
            () => _node.ClusterStatus is { } cluster ? new[] { new Measurement<long>(read(cluster)) } : [],
            description: description);

    private void OfScrub(string name, string description, Func<ScrubStatus, long> read) =>
        _ = _meter.CreateObservableGauge(
            "scrub_" + name, () => read(_node.Scrub?.Summary ?? new ScrubStatus()), description: description);

    private IEnumerable<Measurement<long>> ReadSessions() =>
        (_node.ClusterStatus?.Sessions ?? []).Select(static session => new Measurement<long>(
            (long)session.AgeSeconds,
            new("rid", session.Rid.ToString("x16", CultureInfo.InvariantCulture)),
            new("address", session.Address),
            new("state", session.State.ToString().ToLowerInvariant())));

    private IEnumerable<Measurement<long>> ReadStates()
    {
        var now = _node.Condition.State;
        foreach (var state in Enum.GetValues<NodeState>())
        {
            if (state != NodeState.Unspecified)
            {
                yield return new Measurement<long>(
                    state == now ? 1 : 0,
                    new KeyValuePair<string, object?>("state", state.ToString().ToLowerInvariant()));
            }
        }
    }

    private IEnumerable<Measurement<long>> ReadFences(Func<Fencing.FenceWait, long> read) =>
        (_node.Fences?.Waits ?? []).Select(wait => new Measurement<long>(
            read(wait),
            new("rid", wait.Request.Rid.ToString("x16", CultureInfo.InvariantCulture)),
            new("reason", wait.Request.Reason),
            new("agent", _node.Fences!.Agent.Name),
            new("last", wait.TryCount > 0 && wait.Result.Length > 0 ? "failed" : "none")));

    private IEnumerable<Measurement<long>> ReadMemory()
    {
        var use = _node.Mount?.Memory ?? default;
        return
        [
            Part("limit", _node.MemoryLimitBytes),
            Part("resident", Environment.WorkingSet),
            Part("items", use.Items),
            Part("blocks", use.Blocks),
            Part("writes", use.Writes),
            Part("data", use.Data),
            Part("files", use.Files),
            Part("runtime_spare", MemoryTrimmer.SlackBytes),
        ];

        static Measurement<long> Part(string name, long bytes) =>
            new(bytes, new KeyValuePair<string, object?>("part", name));
    }

    private IEnumerable<Measurement<long>> ReadEvents()
    {
        foreach (var (name, value) in NodeCounters.Read(_node.Mount))
            yield return new Measurement<long>((long)value, new KeyValuePair<string, object?>("name", name));
    }
}
