using System;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>Resolves the kernel's full names, for opens that start and end on one mounted volume.</summary>
internal sealed class KernelNames(SimulatedVolume volume)
{
    /// <summary>The name of the volume's device.</summary>
    public string Own { get; } = NewName();

    /// <summary>A reparse to another volume fails, as under a filter driver that forbids it.</summary>
    public bool RefusesOtherVolumes { get; set; }

    public static string NewName() => $@"\Device\Volume{Guid.NewGuid():B}";

    /// <summary>Finds the path on the volume that a full name stands for; "" for the volume itself.</summary>
    public int FindPath(string name, out string path)
    {
        string start = name.StartsWith(Own, StringComparison.Ordinal)
            ? Own + volume.Host.Prefix
            : @"\??\" + volume.Device;
        bool isOwn = volume.IsMounted && name.StartsWith(start, StringComparison.OrdinalIgnoreCase);
        path = isOwn ? name[start.Length..] : name;
        return isOwn ? STATUS_SUCCESS : STATUS_OBJECT_NAME_NOT_FOUND;
    }

    /// <summary>Sends an open to the target of an absolute link, until it fails or leads back to the volume.</summary>
    /// <param name="target">The full name, and afterwards the path on the volume.</param>
    /// <param name="reparses">How often the open was reparsed before; counts the further times.</param>
    public int Follow(OpenRequest request, ref string target, ref int reparses)
    {
        while (BareVolume.Find(target, out string path) is { } other)
        {
            if (RefusesOtherVolumes)
                return STATUS_ACCESS_DENIED;
            if (++reparses == Opener.MaxReparses)
                return STATUS_REPARSE_POINT_NOT_RESOLVED;
            int status = other.Open(request with { Path = path }, volume.Activity, out byte[] link);
            if (status != STATUS_REPARSE)
                return status;
            target = ReparseBuffer.LinkTarget(link, out bool isRelative);
            if (isRelative)
                target = other.DeviceName + target;
        }

        return FindPath(target, out target);
    }
}
