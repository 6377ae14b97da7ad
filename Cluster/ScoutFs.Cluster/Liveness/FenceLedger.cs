using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;

namespace ScoutFs.Cluster.Liveness;

/// <summary>Reconciles claims that mounts are dead, from this node or others, with their signs of life.</summary>
/// <remarks>Thread-safe. A node announces only its own claims, and repeats them until it withdraws them.
/// "Fence reports" in docs/internals/protocol.md explains why this is safe.</remarks>
/// <param name="time">Clock.</param>
public sealed class FenceLedger(TimeProvider time)
{
    /// <summary>A mount with a sign of life within this time cannot be confirmed dead.</summary>
    public static readonly TimeSpan LivenessWindow = TimeSpan.FromSeconds(2);

    /// <summary>A running node always shows a sign of life within this time.</summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(5);

    /// <summary>How long another node's report stays valid.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(10);

    // The connection of a dead mount looks alive until it times out, and the leader reports that to other nodes.
    private static readonly TimeSpan StaleLife = TimeSpan.FromSeconds(10);

    private readonly long _start = time.GetTimestamp();

    // Guarded by _mutex. Times count from _start.
    private readonly Lock _mutex = new();
    private readonly Dictionary<ulong, TimeSpan> _aliveAt = [];
    private readonly HashSet<ulong> _reporters = [];
    private readonly Dictionary<DeathClaim, TimeSpan> _own = [];

    // Never removed: a refuted claim that arrives again must not look new.
    private readonly Dictionary<(ulong Source, DeathClaim Claim), (TimeSpan First, TimeSpan Until)> _received = [];
    private readonly HashSet<ulong> _wronglyVouched = [];
    private uint _serial;
    private TimeSpan? _quorumAt;

    /// <summary>The claims to send to other nodes.</summary>
    public IReadOnlyList<DeathClaim> Announced
    {
        get
        {
            lock (_mutex)
                return [.. _own.Keys.Where(static claim => claim.Kind != DeathClaimKind.TakeOver)];
        }
    }

    private TimeSpan Now => time.GetElapsedTime(_start);

    /// <summary>Adds a claim of this node. A host vouches for a mount only once.</summary>
    /// <returns>False if nothing changed.</returns>
    public bool Claim(ulong rid, DeathClaimKind kind)
    {
        lock (_mutex)
        {
            return kind == DeathClaimKind.Vouch
                ? !_wronglyVouched.Contains(rid) && _own.TryAdd(new(rid, kind, 0), Now)
                : _own.TryAdd(new(rid, kind, ++_serial), Now);
        }
    }

    /// <summary>Withdraws claims of this node.</summary>
    /// <returns>The number of claims withdrawn.</returns>
    public int Withdraw(Func<DeathClaim, bool> isObsolete)
    {
        lock (_mutex)
            return _own.Keys.Where(isObsolete).ToArray().Count(claim => _own.Remove(claim));
    }

    /// <summary>Accepts another node's report, which lists all its current claims.</summary>
    public void Receive(ulong source, IEnumerable<DeathClaim> claims)
    {
        lock (_mutex)
        {
            var now = Now;
            _ = _reporters.Add(source);
            foreach (var (key, times) in _received.Where(entry => entry.Key.Source == source).ToArray())
                _received[key] = (times.First, TimeSpan.MinValue);
            foreach (var claim in claims)
            {
                var first = _received.TryGetValue((source, claim), out var known) ? known.First : now;
                _received[(source, claim)] = (first, now + Lease);
            }
        }
    }

    /// <summary>Records that a mount was alive <paramref name="age"/> ago.</summary>
    /// <returns>True if that refutes a claim of this node, which is then withdrawn.</returns>
    public bool OnAlive(ulong rid, TimeSpan age)
    {
        lock (_mutex)
        {
            var at = Now - age;
            if (!_aliveAt.TryGetValue(rid, out var last) || at > last)
                _aliveAt[rid] = at;
            bool isRefuted = false;
            foreach (var (claim, since) in _own)
            {
                bool isVouch = claim.Kind == DeathClaimKind.Vouch;
                if (claim.Rid != rid || at < (isVouch ? since + StaleLife : since))
                    continue;
                if (isVouch)
                    _ = _wronglyVouched.Add(rid);
                isRefuted = _own.Remove(claim);
            }

            return isRefuted;
        }
    }

    /// <summary>Records that this node is or follows a leader, so a majority of the hosts is up.</summary>
    public void OnQuorum()
    {
        lock (_mutex)
            _quorumAt ??= Now;
    }

    /// <summary>Whether the host of a mount may still be booting after a power failure: this node has never seen the
    /// mount alive, and the first <see cref="OnQuorum"/> was less than <paramref name="bootWait"/> ago.</summary>
    public bool MayBeBooting(ulong rid, TimeSpan bootWait)
    {
        lock (_mutex)
            return !_aliveAt.ContainsKey(rid) && Now - _quorumAt < bootWait;
    }

    /// <summary>The time since a mount's last sign of life; null: this node has never seen one.</summary>
    public TimeSpan? TimeSinceSeen(ulong rid)
    {
        lock (_mutex)
            return _aliveAt.TryGetValue(rid, out var at) ? Now - at : null;
    }

    /// <summary>Whether a mount seems to be down: it has stopped reporting, or has never shown life. The silence of
    /// a mount that does not report, as that of a kernel-module node, means nothing.</summary>
    public bool IsMissing(ulong rid)
    {
        lock (_mutex)
            return !_aliveAt.TryGetValue(rid, out var at) || (_reporters.Contains(rid) && Now - at >= Silence);
    }

    /// <summary>Whether an administrator has declared a mount dead, and no sign of life contradicts that.</summary>
    public bool IsConfirmed(ulong rid)
    {
        lock (_mutex)
        {
            return _own.Keys.Any(claim => claim.Rid == rid && claim.Kind != DeathClaimKind.Vouch)
                || HasReceived(rid, DeathClaimKind.Confirmation, -LivenessWindow);
        }
    }

    /// <summary>Whether a host vouches for a mount. Within seconds it is then either dead or proven alive.</summary>
    public bool IsVouchedFor(ulong rid)
    {
        lock (_mutex)
        {
            return _own.ContainsKey(new(rid, DeathClaimKind.Vouch, 0))
                || HasReceived(rid, DeathClaimKind.Vouch, StaleLife);
        }
    }

    /// <summary>Whether a mount is confirmed dead, or vouched for and silent.</summary>
    public bool IsDead(ulong rid)
    {
        lock (_mutex)
            return IsConfirmed(rid) || (IsVouchedFor(rid) && Now - _aliveAt.GetValueOrDefault(rid) >= Silence);
    }

    // A sign of life refutes a claim unless it came earlier than the claim's arrival plus the tolerance.
    private bool HasReceived(ulong rid, DeathClaimKind kind, TimeSpan tolerance)
    {
        var now = Now;
        var aliveAt = _aliveAt.GetValueOrDefault(rid, TimeSpan.MinValue);
        return _received.Any(entry => entry.Key.Claim.Rid == rid && entry.Key.Claim.Kind == kind
            && now < entry.Value.Until && aliveAt < entry.Value.First + tolerance);
    }
}
