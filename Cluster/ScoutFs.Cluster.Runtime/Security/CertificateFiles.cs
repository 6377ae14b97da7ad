using System;
using System.IO;
using System.Security.Cryptography.X509Certificates;
using ScoutFs.Hosting;
using ScoutFs.Platform.Permissions;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Security;

/// <summary>Calls <see cref="CertificateReader"/>, and reports an unusable file as a <see cref="VolumeException"/>.
/// </summary>
internal static class CertificateFiles
{
    /// <summary>Reads a certificate without its key.</summary>
    public static X509Certificate2 ReadCertificate(string path) => Read(() => CertificateReader.ReadCertificate(path));

    /// <summary>Reads all certificates of a file, without their keys.</summary>
    public static X509Certificate2Collection ReadCertificates(string path) =>
        Read(() => CertificateReader.ReadCertificates(path));

    /// <summary>Reads a certificate together with its key.</summary>
    public static X509Certificate2 ReadWithKey(string path, string? keyPath, string? password, KeyUse use) =>
        Read(() => CertificateReader.ReadWithKey(path, keyPath, password, use));

    /// <summary>Whether a file is PEM or DER, and has no private key.</summary>
    public static bool LacksKey(string path) => Read(() => CertificateReader.LacksKey(path));

    /// <summary>Runs checks of <see cref="TrustedPaths"/>, and reports a refusal like any other unusable file.
    /// </summary>
    public static void RequireTrusted(Action check)
    {
        try
        {
            check();
        }
        catch (UntrustedPathException exception)
        {
            throw new VolumeException(FsError.AccessDenied, exception.Message);
        }
    }

    private static T Read<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception exception) when (exception is InvalidDataException or IOException)
        {
            throw new VolumeException(exception is IOException ? FsError.Io : FsError.Invalid, exception.Message);
        }
    }
}
