using System.Collections.Generic;

namespace ScoutFs.Archiver.Deleting;

/// <summary>One entry of a deletion plan.</summary>
/// <param name="Action">"delete"; or "repack" or "merge" for a container whose live members have a successor.</param>
/// <param name="Key">The object that the entry is about.</param>
/// <param name="Objects">All objects to delete for it, in order.</param>
/// <param name="Copies">The copies that end with it.</param>
/// <param name="Bytes">Their bytes.</param>
internal sealed record Deletion(string Action, string Key, IReadOnlyList<string> Objects, int Copies, long Bytes)
{
    /// <summary>The values of <see cref="Action"/>.</summary>
    public const string Delete = "delete", Repack = "repack", Merge = "merge";
}
