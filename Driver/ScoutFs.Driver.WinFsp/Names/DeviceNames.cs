using System;

namespace ScoutFs.Driver.WinFsp.Names;

/// <summary>The reserved DOS device names, which are reserved with any extension. Stateless.</summary>
internal static class DeviceNames
{
    private const int NumberedUnits = 4;

    /// <summary>Whether a name is reserved.</summary>
    public static bool Matches(ReadOnlySpan<char> name)
    {
        int dot = name.IndexOf('.');
        var stem = (dot < 0 ? name : name[..dot]).TrimEnd(' ');
        foreach (string device in (ReadOnlySpan<string>)["CON", "PRN", "AUX", "NUL"])
        {
            if (stem.Equals(device, StringComparison.OrdinalIgnoreCase))
                return true;
        }

        bool isPort = stem.StartsWith("COM", StringComparison.OrdinalIgnoreCase)
            || stem.StartsWith("LPT", StringComparison.OrdinalIgnoreCase);
        return isPort && stem.Length == NumberedUnits && stem[^1] is >= '1' and <= '9';
    }
}
