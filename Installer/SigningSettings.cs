using System;
using System.IO;

namespace ScoutFs.Installer;

/// <summary>How to sign the Windows package and its files.</summary>
/// <param name="Certificate">Windows: thumbprint of a certificate in the user's store. Linux: a PKCS#12 file.</param>
/// <param name="PasswordFile">Linux: a file with the password of the PKCS#12 file; null: it has none.</param>
/// <param name="TimestampUrl">An RFC 3161 server; null: signatures expire with the certificate.</param>
internal sealed record SigningSettings(string Certificate, string? PasswordFile, string? TimestampUrl)
{
    /// <summary>Reads the settings; null if no certificate is supplied.</summary>
    public static SigningSettings? FromEnvironment() => Variable("CERTIFICATE") is { } certificate
        ? new(certificate, Variable("PASSWORD_FILE"), Variable("TIMESTAMP_URL"))
        : null;

    /// <summary>True for files whose signature Windows checks, unless their publisher has signed them.</summary>
    public static bool NeedsSignature(string path) => Path.GetExtension(path) switch
    {
        ".exe" or ".dll" => !ProgramHeaders.IsSigned(path),
        ".ps1" or ".psm1" or ".psd1" or ".ps1xml" => true,
        _ => false,
    };

    private static string? Variable(string name) =>
        Environment.GetEnvironmentVariable("SCOUTFS_SIGN_" + name) is { Length: > 0 } value ? value : null;
}
