using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Offline;

/// <summary>The mapping of a Windows user or group to a UID or GID.</summary>
public sealed class IdMapEntry
{
    /// <summary>Reads one of <c>volume windows --json</c>, or a MappedAccount.</summary>
    internal IdMapEntry(Json entry)
    {
        Sid = entry["sid"].Text;
        Kind = entry["is_group"].IsTrue || entry["isGroup"].IsTrue ? "Group" : "User";
        Id = (uint)entry["id"].Number;
    }

    /// <summary>The Windows security identifier.</summary>
    public string Sid { get; }

    /// <summary>User or Group.</summary>
    public string Kind { get; }

    /// <summary>The UID or GID on the volume.</summary>
    public uint Id { get; }
}
