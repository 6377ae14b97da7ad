using System;

namespace ScoutFs.WinFsp.Host.Threads;

/// <summary>Places where a test can pause a call, to force a race. Each action gets the path, on the caller's thread.
/// </summary>
public sealed class Preemptions
{
    /// <summary>The filesystem has granted an open, and the driver has not taken the file's lock yet.</summary>
    public Action<string>? OpenAnswered { get; set; }

    /// <summary>A handle is about to be closed.</summary>
    public Action<string>? Closing { get; set; }
}
