using System.Globalization;

namespace ScoutFs.Platform.Text;

/// <summary>IPv4 addresses as text.</summary>
public static class Ipv4Text
{
    /// <summary>Parses exactly four decimal bytes with dots between them. The first is the most significant.</summary>
    public static bool TryParse(string text, out uint address)
    {
        address = 0;
        string[] parts = text.Split('.');
        if (parts.Length != 4)
            return false;
        foreach (string part in parts)
        {
            bool isByte = byte.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out byte value);
            if (!isByte || part.Length > 3)
                return false;
            address = (address << 8) | value;
        }

        return true;
    }
}
