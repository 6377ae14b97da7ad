using System;
using System.Globalization;
using System.Linq;
using System.Security.Cryptography.X509Certificates;

namespace ScoutFs.Cluster.Runtime.Security;

/// <summary>How a certificate names its volume: as a DNS name, <c>0123456789abcdef.scoutfs</c>.</summary>
/// <remarks>Any tool can write such a name, so certificates need not come from <c>scoutfs cert</c>.</remarks>
internal static class VolumeName
{
    private const string Suffix = ".scoutfs";
    private const int Digits = 16;

    /// <summary>The name of a volume.</summary>
    public static string Of(ulong fsid) => fsid.ToString("x16", CultureInfo.InvariantCulture) + Suffix;

    /// <summary>The volume that a certificate is for; null: none.</summary>
    public static ulong? Find(X509Certificate2 certificate)
    {
        foreach (string name in certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(names => names.EnumerateDnsNames()))
        {
            bool isVolume = name.Length == Digits + Suffix.Length
                && name.EndsWith(Suffix, StringComparison.OrdinalIgnoreCase);
            if (isVolume && ulong.TryParse(
                name.AsSpan(0, Digits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong fsid))
                return fsid;
        }

        return null;
    }
}
