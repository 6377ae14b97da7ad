using System;
using System.Globalization;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Clusters;

/// <summary>A newly created certificate.</summary>
public sealed class NodeCertificate
{
    /// <summary>Reads what <c>cert --json</c> prints.</summary>
    internal NodeCertificate(Json certificate)
    {
        Certificate = certificate["certificate"].Text;
        Key = certificate["key"].Text;
        Fsid = certificate["fsid"].Text;
        ValidUntil = DateTime.ParseExact(
            certificate["valid_until"].Text, "yyyy-MM-dd", CultureInfo.InvariantCulture);
    }

    /// <summary>File with the certificate.</summary>
    public string Certificate { get; }

    /// <summary>File with its private key, which must be kept secret.</summary>
    public string Key { get; }

    /// <summary>Filesystem ID of its volume, hexadecimal.</summary>
    public string Fsid { get; }

    /// <summary>Expiration date.</summary>
    public DateTime ValidUntil { get; }
}
