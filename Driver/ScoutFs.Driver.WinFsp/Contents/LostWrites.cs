using System;

namespace ScoutFs.Driver.WinFsp.Contents;

/// <summary>Remembers failed writebacks for the node's status, because their programs may never see an error.
/// Thread-safe.</summary>
internal sealed class LostWrites(TimeProvider time)
{
    private static readonly TimeSpan ShownFor = TimeSpan.FromDays(1);

    private volatile Failure? _last;

    /// <summary>The message about the last one; null if there was none for a day.</summary>
    public string? Notice => _last is { } last && time.GetUtcNow() - last.Time < ShownFor
        ? FormattableString.Invariant($"Mapped or cached changes to {last.Path} were not written at {last.Time:u}. ")
            + "Check the files that events 4107 and 4108 name, and repeat the changes."
        : null;

    /// <summary>Records one.</summary>
    public void Add(string path) => _last = new Failure(path, time.GetUtcNow());

    private sealed record Failure(string Path, DateTimeOffset Time);
}
