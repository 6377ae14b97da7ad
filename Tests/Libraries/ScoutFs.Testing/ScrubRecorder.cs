using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Scrub;

namespace ScoutFs.Testing;

/// <summary>Records what a scrub reports.</summary>
public sealed class ScrubRecorder : IScrubObserver
{
    /// <summary>The findings, in order.</summary>
    public List<CorruptBlock> Findings { get; } = [];

    /// <summary>The last position, after a round trip through its stored form.</summary>
    public ScrubPosition Position { get; private set; }

    /// <summary>Called after each progress report.</summary>
    public Action? Progressed { get; set; }

    /// <summary>Called when the scrub cannot continue.</summary>
    public Action<string>? Waiting { get; set; }

    /// <inheritdoc/>
    public void OnProgress(in ScrubPosition position, int blocks)
    {
        Position = ScrubPosition.Parse(position.ToString());
        Progressed?.Invoke();
    }

    /// <inheritdoc/>
    public void OnWaiting(string reason) => Waiting?.Invoke(reason);

    /// <inheritdoc/>
    public ValueTask OnFindingAsync(CorruptBlock block, CancellationToken cancellationToken)
    {
        Findings.Add(block);
        return ValueTask.CompletedTask;
    }
}
