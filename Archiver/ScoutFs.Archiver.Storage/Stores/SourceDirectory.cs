using System.Threading;

namespace ScoutFs.Archiver.Stores;

/// <summary>Tells a store from which directory the data comes that a task writes, so that a sequential medium can keep
/// it together. It is ambient, so that it passes through all wrappers of a store.</summary>
internal static class SourceDirectory
{
    private static readonly AsyncLocal<ulong> Current = new();

    /// <summary>The directory's inode number, until the calling async method returns; 0: unknown.</summary>
    public static ulong Ino
    {
        get => Current.Value;
        set => Current.Value = value;
    }
}
