using System;
using System.Threading.Tasks;
using ScoutFs.Platform.Processes;

namespace ScoutFs.Service.Supervision;

/// <summary>A node program that was started for a volume.</summary>
internal interface INodeChild : IDisposable
{
    /// <summary>What it says when it has mounted the volume, or has given up; null: it ended without.</summary>
    Task<NodeStartReport?> Report { get; }

    /// <summary>Completes with its exit code.</summary>
    Task<int> Exit { get; }

    /// <summary>What it printed last, for one that ended without a report.</summary>
    Task<string> GetLastWordsAsync();

    /// <summary>Asks it to leave its volume cleanly and to end.</summary>
    void Terminate();

    /// <summary>Asks it to unmount cleanly without waiting for applications that have files open.</summary>
    void Force();

    /// <summary>Ends it at once; the next mount recovers the volume.</summary>
    void Kill();
}
