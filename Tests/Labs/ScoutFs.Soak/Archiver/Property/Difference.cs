namespace ScoutFs.Soak.Archiver.Property;

/// <summary>How an inode of the volume differs from the model.</summary>
internal sealed record Difference(ModelInode Inode, string Text)
{
    /// <summary>One of its paths does not exist.</summary>
    public bool IsMissing { get; init; }
}
