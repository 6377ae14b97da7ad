namespace ScoutFs.Platform.Text;

/// <summary>The fsids of the copies that <c>scoutfs metadump</c> makes, which are shown as "deadda7a" and eight more
/// digits. Such a volume has no file data.</summary>
public static class MetadumpFsid
{
    private const ulong Prefix = 0xdeadda7a;

    /// <summary>The fsid that ends in a number.</summary>
    public static ulong Of(uint number) => (Prefix << 32) | number;

    /// <summary>Whether an fsid is that of a copy.</summary>
    public static bool IsMatch(ulong fsid) => fsid >> 32 == Prefix;
}
