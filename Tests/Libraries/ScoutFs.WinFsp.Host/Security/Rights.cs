namespace ScoutFs.WinFsp.Host.Security;

/// <summary>Rights to files and directories, by their bits in an access mask.</summary>
public static class Rights
{
    public const uint ReadContents = 0x1;
    public const uint WriteContents = 0x2;
    public const uint Append = 0x4;
    public const uint ReadEa = 0x8;
    public const uint WriteEa = 0x10;
    public const uint Traverse = 0x20;
    public const uint DeleteChild = 0x40;
    public const uint ReadAttributes = 0x80;
    public const uint WriteAttributes = 0x100;
    public const uint Delete = 0x10000;
    public const uint ReadControl = 0x20000;
    public const uint WriteDacl = 0x40000;
    public const uint WriteOwner = 0x80000;
    public const uint Synchronize = 0x100000;
    public const uint AccessSystemSecurity = 0x1000000;
    public const uint MaximumAllowed = 0x2000000;

    public const uint AllRead = 0x120089;
    public const uint AllWrite = 0x120116;
    public const uint AllExecute = 0x1200A0;
    public const uint All = 0x1F01FF;

    /// <summary>Replaces generic rights by those of files.</summary>
    public static uint Map(uint access)
    {
        uint mapped = access & 0x0FFFFFFF;
        if ((access & 0x80000000) != 0)
            mapped |= AllRead;
        if ((access & 0x40000000) != 0)
            mapped |= AllWrite;
        if ((access & 0x20000000) != 0)
            mapped |= AllExecute;
        if ((access & 0x10000000) != 0)
            mapped |= All;
        return mapped;
    }
}
