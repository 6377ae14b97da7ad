using System;

namespace ScoutFs.Archiver.Settings;

/// <summary>When obsolete copies are deleted from the archive.</summary>
/// <param name="Every">The interval between cleanings; zero: only on request.</param>
/// <param name="Keep">How long deleted or overwritten data stays in the archive.</param>
internal sealed record CleanSettings(TimeSpan Every, TimeSpan Keep)
{
    /// <summary>A catalogue with fewer bytes is rewritten whole by each cleaning.</summary>
    public ulong RewriteBelow { get; init; } = 4 << 20;

    /// <summary>The configuration omits <see cref="Keep"/>, so that is only the default.</summary>
    public bool OmitsKeep { get; init; }

    /// <inheritdoc cref="ArchiveSettings.ContainerSize"/>
    public long ContainerSize { get; init; } = 16 << 20;
}
