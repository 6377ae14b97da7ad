namespace ScoutFs.Archiver.Volumes;

/// <summary>What the disks of a volume have, and a copy of them has not. Each value is SCOPE-ID, and only values of
/// one scope can be compared. Both are empty if the daemon is too old to know them.</summary>
internal sealed record DiskIdentity(string Metadata, string Data)
{
    /// <summary>Whether it can prove anything.</summary>
    public bool IsKnown => Metadata.Length > 0 && Data.Length > 0;

    /// <summary>Whether both disks are certainly not those of another identity.</summary>
    public bool IsOtherThan(DiskIdentity other) => Differ(Metadata, other.Metadata) && Differ(Data, other.Data);

    /// <inheritdoc/>
    public override string ToString() => $"{Metadata}.{Data}";

    private static bool Differ(string one, string other) => one != other && one.Split('-')[0] == other.Split('-')[0];
}
