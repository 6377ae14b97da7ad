using System;
using System.Collections.Generic;
using ScoutFs.WinFsp.Host.Threads;

namespace ScoutFs.WinFsp.Sample;

/// <summary>What a callback does instead of its work, the next few times.</summary>
internal sealed class Deviation
{
    private readonly List<WaitPoint> _held = [];
    private bool _isReleased;

    public required string Callback { get; init; }

    /// <summary>Only for this file; null for any.</summary>
    public string? Name { get; init; }

    public int Times { get; set; } = 1;

    /// <summary>So many calls work as ever before.</summary>
    public int Skip { get; set; }

    /// <summary>Returned at once, if set.</summary>
    public int? Status { get; init; }

    public bool Throws { get; init; }

    /// <summary>Answers PENDING.</summary>
    public bool AnswersLater { get; init; }

    /// <summary>Waits at its start.</summary>
    public bool IsHeld { get; init; }

    /// <summary>Open gives this name for the file.</summary>
    public string? NormalizedName { get; init; }

    /// <summary>Uses only so many bytes of its buffer.</summary>
    public uint? Length { get; init; }

    public bool Concerns(string callback, string? name)
        => Times > 0 && Callback == callback &&
            (Name is null || string.Equals(Name, name, StringComparison.OrdinalIgnoreCase));

    /// <summary>Waits for <see cref="Release"/>.</summary>
    public void Hold(CallActivity activity)
    {
        var point = new WaitPoint(activity);
        lock (_held)
        {
            if (_isReleased)
                return;
            _held.Add(point);
        }

        point.Wait();
    }

    public void Release()
    {
        lock (_held)
        {
            _isReleased = true;
            _held.ForEach(point => point.Open());
        }
    }
}
