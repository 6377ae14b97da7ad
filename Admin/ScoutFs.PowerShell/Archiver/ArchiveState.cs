using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archiver;

/// <summary>Where the data of a file is.</summary>
public sealed class ArchiveState
{
    internal ArchiveState(Json file)
    {
        FullName = file["path"].Text;
        Length = file["size"].Number;
        State = file["state"].Text;
        IsArchived = file["archived"].IsTrue;
        IsPinned = file["pinned"].IsTrue;
    }

    /// <summary>Its path.</summary>
    public string FullName { get; }

    /// <summary>Its size in bytes.</summary>
    public ulong Length { get; }

    /// <summary>online, offline or partial.</summary>
    public string State { get; }

    /// <summary>The archive has its current data.</summary>
    public bool IsArchived { get; }

    /// <summary>It or a directory above it is pinned.</summary>
    public bool IsPinned { get; }

    /// <inheritdoc/>
    public override string ToString() => FullName;
}
