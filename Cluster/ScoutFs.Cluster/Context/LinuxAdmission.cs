using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Volume.Blocks;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Context;

/// <summary>A kernel-module node whose connection was refused.</summary>
/// <param name="Address">IPv4 address of its host.</param>
/// <param name="At">Time of its last attempt.</param>
/// <param name="Reason">A message with the reason and how to allow the node.</param>
public sealed record RefusedLinuxNode(uint Address, DateTimeOffset At, string Reason)
{
    /// <summary>The address: "10.0.0.1".</summary>
    public string AddressText => QuorumSlot.TextOf(Address);
}

/// <summary>Decides which kernel-module nodes may have sessions, according to the volume's setting.</summary>
/// <remarks>
/// <para>The setting is read from the last commit, without a cluster lock: a new leader grants no locks until all
/// mounts have greeted, including those that are waiting for this decision.</para>
/// <para>A mount that the volume records may also reconnect from an address that only the backup has. Otherwise the
/// loss of the setting would get a healthy node fenced at the next change of leader.</para>
/// <para>Thread-safe.</para>
/// </remarks>
internal sealed class LinuxAdmission
{
    private const int MaxRemembered = 64;
    private const string Leaving = "This node is unmounting.";

    // A refused node retries ten times per second.
    private static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(2);

    // Shorter than a Linux node needs to mount, crash and be fenced, which takes the reconnect timeout at least.
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(10);

    // A node that stops retrying has been unmounted or has failed.
    private static readonly TimeSpan Remembered = TimeSpan.FromMinutes(10);

    private readonly IBlockDevice _meta;
    private readonly TimeProvider _time;
    private readonly string _mountPoint;
    private readonly AsyncMutex _mutex = new();
    private readonly Lock _stateMutex = new();

    // Guarded by _mutex.
    private Rules _rules = new(LinuxNodes.None, "");
    private long? _readAt;
    private long? _checkedAt;

    // Never reset: a Linux node stays mounted after its permission is withdrawn.
    private volatile bool _hasAllowed;
    private volatile bool _hasRead;

    private volatile bool _isOutdated;

    // Guarded by _stateMutex.
    private readonly Dictionary<uint, RefusedLinuxNode> _refused = [];
    private readonly HashSet<uint> _admitted = [];

    /// <summary>Creates the admission check of a node.</summary>
    /// <param name="meta">Metadata device, used only by this object; the caller keeps ownership.</param>
    /// <param name="time">Clock.</param>
    /// <param name="mountPoint">Where the volume is mounted, for commands in messages.</param>
    public LinuxAdmission(IBlockDevice meta, TimeProvider time, string mountPoint)
    {
        _meta = meta;
        _time = time;
        _mountPoint = mountPoint;
    }

    /// <summary>Recently refused nodes, ordered by address.</summary>
    public IReadOnlyList<RefusedLinuxNode> Refused
    {
        get
        {
            var oldest = _time.GetUtcNow() - Remembered;
            lock (_stateMutex)
                return [.. _refused.Values.Where(node => node.At >= oldest).OrderBy(node => node.Address)];
        }
    }

    /// <summary>False only if this node has read the setting and it always ruled out Linux nodes; no I/O.</summary>
    /// <remarks>Always true before this node has a session with a Linux node.</remarks>
    public bool MayHaveLinux => !_hasRead || _hasAllowed;

    /// <summary>Takes note of settings that the caller has read. No later decision uses older ones.</summary>
    public void Observe(SecuritySettings settings)
    {
        if (settings.MayHaveLinux)
            _hasAllowed = true;
        _isOutdated = true;
    }

    /// <summary>Whether this node has admitted a kernel-module node from an address that is not allowed now.</summary>
    public async ValueTask<bool> IsWithdrawnAsync(uint address, CancellationToken cancellationToken)
    {
        lock (_stateMutex)
        {
            if (!_admitted.Contains(address))
                return false;
        }

        _isOutdated = true;
        return !(await GetAsync(cancellationToken)).Allowed.Contains(address);
    }

    /// <summary>Returns <see cref="MayHaveLinux"/> after rereading an outdated setting; true if that fails.</summary>
    public async ValueTask<bool> CheckForLinuxAsync(CancellationToken cancellationToken)
    {
        if (_hasAllowed || await _mutex.EnterAsync(cancellationToken) != FsError.None)
            return true;
        try
        {
            if (_checkedAt is not { } last || _time.GetElapsedTime(last) >= CheckInterval)
            {
                long start = _time.GetTimestamp();
                var (_, fault) = await ReadVolumeAsync(cancellationToken);
                _checkedAt = fault.Length == 0 ? start : null;
            }

            return _checkedAt is null || _hasAllowed;
        }
        catch (OperationCanceledException)
        {
            return true;
        }
        finally
        {
            _mutex.Leave();
        }
    }

    /// <summary>Reads the setting for <see cref="MayHaveLinux"/>. Later checks do not rely on this read.</summary>
    public async ValueTask PrefetchAsync(CancellationToken cancellationToken)
    {
        if (_hasRead || await _mutex.EnterAsync(cancellationToken) != FsError.None)
            return;
        try
        {
            _ = await ReadVolumeAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // The mount is being canceled.
        }
        finally
        {
            _mutex.Leave();
        }
    }

    /// <summary>The current setting; allows no node if it cannot be read.</summary>
    public async ValueTask<LinuxNodes> GetAsync(CancellationToken cancellationToken) =>
        (await ReadAsync(cancellationToken)).Nodes;

    /// <summary>Whether this node may have a session with a mount at an address, whichever is the leader.</summary>
    public async ValueTask<bool> MayTalkAsync(ulong rid, uint address, CancellationToken cancellationToken) =>
        (await ReadAsync(cancellationToken)).Admits(rid, address);

    /// <summary>Whether a mount at an address may have a session with this leader.</summary>
    /// <returns>Empty if it may; otherwise an error message.</returns>
    public async ValueTask<string> FindObstacleAsync(ulong rid, uint address, CancellationToken cancellationToken)
    {
        var rules = await ReadAsync(cancellationToken);
        if (rules.Admits(rid, address))
        {
            NoteAdmitted(address);
            return "";
        }

        string fault = rules.Fault;
        string obstacle = fault.Length > 0 ? fault : "This volume does not allow a kernel-module node at that address. "
            + $"To allow it, run \"scoutfs linux-nodes {_mountPoint} allow {QuorumSlot.TextOf(address)}\". Its "
            + "traffic will be neither encrypted nor authenticated.";
        Remember(new RefusedLinuxNode(address, _time.GetUtcNow(), obstacle));
        return obstacle;
    }

    private async ValueTask<Rules> ReadAsync(CancellationToken cancellationToken)
    {
        if (await _mutex.EnterAsync(cancellationToken) != FsError.None)
            return new(LinuxNodes.None, Leaving);
        try
        {
            if (_isOutdated || _readAt is not { } last || _time.GetElapsedTime(last) >= ReadInterval)
            {
                _isOutdated = false;
                _readAt = null;
                _rules = await ReadVolumeAsync(cancellationToken);
                _readAt = _time.GetTimestamp();
            }

            return _rules;
        }
        catch (OperationCanceledException)
        {
            return new(LinuxNodes.None, Leaving);
        }
        finally
        {
            _mutex.Leave();
        }
    }

    private async ValueTask<Rules> ReadVolumeAsync(CancellationToken cancellationToken)
    {
        try
        {
            var settings = await SecuritySettings.ReadAsync(_meta, cancellationToken);
            if (settings.MayHaveLinux)
                _hasAllowed = true;
            _hasRead = true;
            string fault = LinuxNodes.TryParse(settings.ValueOf(LinuxNodes.XattrName), out var nodes)
                ? ""
                : $"{LinuxNodes.XattrName} of the volume's root directory is corrupt, so kernel-module nodes are "
                    + $"refused. Replace it with \"scoutfs linux-nodes {_mountPoint} allow\" or \"refuse\".";
            var former = settings.FormerLinuxHosts;
            var mounts = former.IsEmpty ? [] : await RecordedClients.ReadAsync(_meta, cancellationToken) ?? [];
            return new(nodes, fault) { FormerHosts = former, RecordedRids = [.. mounts.Select(static one => one.Rid)] };
        }
        catch (VolumeException exception)
        {
            return new(LinuxNodes.None, "The list of allowed kernel-module nodes cannot be read, so they are all "
                + "refused for now: " + exception.Message);
        }
    }

    private void Remember(RefusedLinuxNode node)
    {
        lock (_stateMutex)
        {
            if (_refused.Count >= MaxRemembered && !_refused.ContainsKey(node.Address))
                _ = _refused.Remove(_refused.Values.MinBy(static node => node.At)!.Address);
            _refused[node.Address] = node;
        }
    }

    private void NoteAdmitted(uint address)
    {
        lock (_stateMutex)
        {
            _ = _refused.Remove(address);
            _ = _admitted.Add(address);
        }
    }

    private sealed record Rules(LinuxNodes Nodes, string Fault)
    {
        public ImmutableSortedSet<uint> FormerHosts { get; init; } = [];

        public HashSet<ulong> RecordedRids { get; init; } = [];

        public bool Admits(ulong rid, uint address) =>
            Nodes.Allowed.Contains(address) || (FormerHosts.Contains(address) && RecordedRids.Contains(rid));
    }
}
