using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using ScoutFs.Archiver.Explorer;
using ScoutFs.Hosting;
using ScoutFs.Platform.Permissions;

namespace ScoutFs.Archiver.Commands;

/// <summary>Converts between the names of this host's accounts and the IDs on a volume.</summary>
internal sealed class OwnerNames(string mountPoint)
{
    private readonly Dictionary<(uint Id, bool IsGroup), string> _names = [];

    /// <summary>The ID for a name or a number.</summary>
    /// <exception cref="NodeException">There is none.</exception>
    public uint IdOf(string name, bool isGroup)
    {
        if (uint.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out uint id))
            return id;
        string kind = isGroup ? "group" : "user";
        var unknown = new NodeException(
            $"This host knows no {kind} \"{name}\". Check the name, or give the numeric ID.", ExitCodes.Usage);
        if (!OperatingSystem.IsWindows())
            return Accounts.FindId(name, isGroup) ?? throw unknown;
        var (uid, gid) = FileTicket.MapSids(mountPoint, [Accounts.FindSid(name) ?? throw unknown])[0];
        return (isGroup ? gid : uid) is not FileTicket.Nobody and var mapped
            ? mapped
            : throw new NodeException(
                $"The {kind} \"{name}\" has no ID of its own on this volume. Map it with \"scoutfs id-map\".",
                ExitCodes.Usage);
    }

    /// <summary>The name for an ID; the number if it has none.</summary>
    public string NameOf(uint id, bool isGroup = false)
    {
        if (!_names.TryGetValue((id, isGroup), out string? name))
            _names[(id, isGroup)] = name = Find(id, isGroup) ?? $"{id}";
        return name;
    }

    private string? Find(uint id, bool isGroup)
    {
        if (!OperatingSystem.IsWindows())
            return Accounts.FindName(id, isGroup);
        try
        {
            string? sid = FileTicket.MapId(mountPoint, id, isGroup);
            return sid is not null && Accounts.NameOf(sid) is var name && name != sid ? name : null;
        }
        catch (IOException)
        {
            return null;
        }
    }
}
