using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Nodes;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Hosting;

namespace ScoutFs.Service.Clusters;

/// <summary>What became of one try to cut a mount off.</summary>
/// <param name="IsFenced">The mount can certainly never write to either device again.</param>
/// <param name="Text">A sentence that says why not, or how it is known.</param>
internal readonly record struct FenceResult(bool IsFenced, string Text);

/// <summary>A way to cut mounts off from the volume's devices, chosen by the mount option <c>fence</c> (cluster
/// §11).</summary>
/// <remarks>
/// <para>It is told the mount's number, where the mount was seen last, and why it must go. It answers yes when the
/// mount can never write to either device again, whatever it does; every doubt is a no.</para>
/// <para>It may be asked for the same mount again and again, by this node and by others at the same time: each new
/// leader asks anew, and two may believe that they lead. Who is cut off stays so; a mount that comes back has another
/// number. A machine may have other mounts, so that an address alone is not whom to cut off.</para>
/// <para><see cref="FenceCoordinator"/> repeats tries, and knows who is dead in other ways. A try that began goes on when the
/// leader that wanted it has given up: the next one gets its answer.</para>
/// </remarks>
internal interface IFenceAgent : IAsyncDisposable
{
    /// <summary>Its name, as the mount option has it.</summary>
    string Name { get; }

    /// <summary>What an administrator can look at when it fails, as the beginning of a sentence; empty: nothing.
    /// </summary>
    string Remedy { get; }

    /// <summary>False: only a person can say that a mount is dead, and nothing is tried.</summary>
    bool IsAutomatic => true;

    /// <summary>A try takes a moment and harms nobody else. So it is made for mounts, too, that are known to be dead
    /// already: a person may be wrong.</summary>
    bool IsSafeForDeadMounts => false;

    /// <summary>Prepares this node, so that others can cut it off. Before its first write.</summary>
    /// <param name="others">Mounts that may know nothing of this agent, and must come to no harm.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="NodeException">That is not possible here.</exception>
    Task JoinAsync(IReadOnlyList<VolumeHolder> others, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Watches whether others have cut this node off, until it is cancelled.</summary>
    /// <param name="isolate">Told once, with a sentence.</param>
    /// <param name="cancellationToken">The node leaves.</param>
    Task WatchAsync(Action<string> isolate, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>The node has left, and writes nothing any more.</summary>
    Task LeaveAsync() => Task.CompletedTask;

    /// <summary>Tries once.</summary>
    /// <param name="request">Whom, and why.</param>
    /// <param name="cancellationToken">The node ends.</param>
    Task<FenceResult> TryAsync(FenceRequest request, CancellationToken cancellationToken);
}
