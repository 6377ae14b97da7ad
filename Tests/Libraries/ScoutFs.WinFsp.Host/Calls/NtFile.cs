using ScoutFs.WinFsp.Host.Kernel;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Calls;

/// <summary>An open handle.</summary>
public sealed class NtFile
{
    internal NtFile(OpenFile? file, uint grantedAccess, uint options)
    {
        File = file;
        GrantedAccess = grantedAccess;
        IsUnbuffered = (options & FILE_NO_INTERMEDIATE_BUFFERING) != 0;
    }

    /// <summary>What the handle may be used for.</summary>
    public uint GrantedAccess { get; }

    /// <summary>Transfers must be aligned to sectors.</summary>
    public bool IsUnbuffered { get; }

    /// <summary>Its oplock. A break lowers it at once, before the acknowledgement.</summary>
    public OplockLevel Oplock => File?.Oplock ?? OplockLevel.None;

    /// <summary>Null for the volume itself.</summary>
    internal OpenFile? File { get; }
}
