using System;
using System.Threading.Tasks;
using ScoutFs.Platform.Processes;

namespace ScoutFs.Service.Supervision;

/// <summary>A daemon process that was started for a volume.</summary>
internal interface INodeChild : IDisposable
{
    /// <summary>Its report of a successful or failed mount; null if it exited without one.</summary>
    Task<NodeStartReport?> Report { get; }

    /// <summary>Completes with its exit code.</summary>
    Task<int> Exit { get; }

    /// <summary>Returns its last output, to explain an exit without a report.</summary>
    Task<string> GetLastWordsAsync();

    /// <summary>Asks it to unmount cleanly and exit.</summary>
    void Terminate();

    /// <summary>Asks it to unmount cleanly without waiting for applications that have files open.</summary>
    void Force();

    /// <summary>Kills it; the next mount recovers the volume.</summary>
    void Kill();
}
