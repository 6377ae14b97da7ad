using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>What the archiver did with a file.</summary>
public sealed class ArchiverResult
{
    internal ArchiverResult(Json file)
    {
        FullName = file["path"].Text;
        Ino = file["ino"].Number;
        Length = file["size"].Number;
        Result = file["result"].Text;
        Message = file["message"].Text;
    }

    /// <summary>Its path.</summary>
    public string FullName { get; }

    /// <summary>Its inode number.</summary>
    public ulong Ino { get; }

    /// <summary>Its size in bytes.</summary>
    public ulong Length { get; }

    /// <summary>archived, released, recalled, requested, pinned, unpinned, restored, restorable, matched, unchanged or
    /// skipped.</summary>
    public string Result { get; }

    /// <summary>Why it was skipped, or what else was done.</summary>
    public string Message { get; }

    /// <inheritdoc/>
    public override string ToString() => FullName;
}
