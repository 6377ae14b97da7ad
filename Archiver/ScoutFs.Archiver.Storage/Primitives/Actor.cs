namespace ScoutFs.Archiver.Primitives;

/// <summary>On whose behalf something is done. Either part is empty if it is unknown.</summary>
/// <param name="User">A UID, a SID or a name.</param>
/// <param name="Program">The name of a process, or a command.</param>
internal sealed record Actor(string User, string Program)
{
    /// <summary>The archiver, on its own initiative.</summary>
    public static Actor Archiver { get; } = new("", "scoutfs-archiver run");
}
