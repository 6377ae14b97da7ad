using System;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace ScoutFs.Hosting;

/// <summary>What a private key is loaded for.</summary>
public enum KeyUse
{
    /// <summary>Signing certificates, or no use of the key.</summary>
    Signing,

    /// <summary>TLS connections.</summary>
    Tls,
}

/// <summary>Reads certificates and keys from PEM (in any encoding and line ending), DER and PFX files.</summary>
/// <remarks>An unusable file causes an <see cref="InvalidDataException"/>, and an unreadable one an
/// <see cref="IOException"/>. Both name the file and the reason.</remarks>
public static class CertificateReader
{
    private const string PemBegin = "-----BEGIN ";

    // Certificates are a few KiB. Fail fast if the user names a disk image by mistake.
    private const int MaxBytes = 1024 * 1024;

    /// <summary>Reads a certificate without its key.</summary>
    public static X509Certificate2 ReadCertificate(string path)
    {
        byte[] bytes = ReadBytes(path);
        return Guard(path, "certificate", () =>
        {
            if (TextOf(bytes) is { } pem)
            {
                return HasLabel(pem, "CERTIFICATE")
                    ? X509Certificate2.CreateFromPem(pem)
                    : throw new InvalidDataException(ExplainLabels(path, pem, "certificate"));
            }

            return X509Certificate2.GetCertContentType(bytes) switch
            {
                X509ContentType.Cert => X509CertificateLoader.LoadCertificate(bytes),
                X509ContentType.Pkcs12 => WithoutKey(LoadPfx(path, bytes, password: null, KeyUse.Signing)),
                var type => throw new InvalidDataException(
                    NotReadable(path, "certificate", type.ToString())),
            };
        });
    }

    /// <summary>Reads all certificates of a PEM file, or the one of another file, without their keys.</summary>
    public static X509Certificate2Collection ReadCertificates(string path)
    {
        if (TextOf(ReadBytes(path)) is not { } pem || !HasLabel(pem, "CERTIFICATE"))
            return [ReadCertificate(path)];
        return Guard(path, "certificate", () =>
        {
            var all = new X509Certificate2Collection();
            all.ImportFromPem(pem);
            return all.Count > 0 ? all : throw new CryptographicException("It is incomplete.");
        });
    }

    /// <summary>Reads a certificate together with its key.</summary>
    /// <param name="path">PEM, DER or PFX.</param>
    /// <param name="keyPath">PEM or DER; null: the key is in the same file.</param>
    /// <param name="password">Password of the key or the PFX file; null: none.</param>
    /// <param name="use">Decides where Windows keeps the key.</param>
    public static X509Certificate2 ReadWithKey(string path, string? keyPath, string? password, KeyUse use)
    {
        byte[] bytes = ReadBytes(path);
        string? pem = TextOf(bytes);
        if (keyPath is null && pem is null)
        {
            var pfx = Guard(path, "PFX file", () => LoadPfx(path, bytes, password, use));
            return pfx.HasPrivateKey
                ? pfx
                : throw new InvalidDataException(
                    $"{path} has a certificate without its key. Specify the key file.");
        }

        using var certificate = ReadCertificate(path);
        string keyFile = keyPath ?? path;
        using var key = ReadKey(keyFile, password);
        return Guard(keyFile, "key", () => Join(certificate, key, path, keyFile, use));
    }

    /// <summary>Whether a file is a certificate in DER, or in PEM without a private key.</summary>
    public static bool LacksKey(string path)
    {
        byte[] bytes = ReadBytes(path);
        return TextOf(bytes) is { } pem
            ? !pem.Contains("PRIVATE KEY-----", StringComparison.Ordinal)
            : Guard(path, "certificate", () => X509Certificate2.GetCertContentType(bytes) == X509ContentType.Cert);
    }

    /// <summary>Returns where an imported key is kept.</summary>
    /// <remarks>Schannel cannot use keys that exist only in this process's memory. A user's key store needs the
    /// profile and DPAPI secret that an ssh login with a public key lacks; the machine's store does not.</remarks>
    public static X509KeyStorageFlags StorageFor(KeyUse use, bool isWindows, bool isPrivileged) =>
        !isWindows ? X509KeyStorageFlags.DefaultKeySet
        : use == KeyUse.Signing ? X509KeyStorageFlags.EphemeralKeySet
        : isPrivileged ? X509KeyStorageFlags.MachineKeySet
        : X509KeyStorageFlags.UserKeySet;

    private static X509KeyStorageFlags StorageFor(KeyUse use) =>
        StorageFor(use, OperatingSystem.IsWindows(), Environment.IsPrivilegedProcess);

    private static X509Certificate2 MakeUsable(X509Certificate2 certificate, KeyUse use)
    {
        if (!OperatingSystem.IsWindows() || use == KeyUse.Signing)
            return new X509Certificate2(certificate);
        return X509CertificateLoader.LoadPkcs12(
            certificate.Export(X509ContentType.Pkcs12), password: null, StorageFor(use));
    }

    private static X509Certificate2 Join(
        X509Certificate2 certificate, AsymmetricAlgorithm key, string path, string keyPath, KeyUse use)
    {
        try
        {
            using var joined = key switch
            {
                ECDsa curve => certificate.CopyWithPrivateKey(curve),
                RSA rsa => certificate.CopyWithPrivateKey(rsa),
                _ => throw new CryptographicException("The key type is not supported."),
            };
            return MakeUsable(joined, use);
        }
        catch (ArgumentException)
        {
            throw new InvalidDataException(
                $"The key in {keyPath} does not belong to the certificate in {path}.");
        }
    }

    private static AsymmetricAlgorithm ReadKey(string path, string? password)
    {
        byte[] bytes = ReadBytes(path);
        string? pem = TextOf(bytes);
        if (pem is not null && !pem.Contains("PRIVATE KEY-----", StringComparison.Ordinal))
            throw new InvalidDataException(ExplainLabels(path, pem, "key"));
        bool isEncrypted = pem is not null && (HasLabel(pem, "ENCRYPTED PRIVATE KEY")
            || pem.Contains("Proc-Type: 4,ENCRYPTED", StringComparison.Ordinal));
        if (isEncrypted && password is null)
        {
            throw new InvalidDataException(
                $"The key in {path} is encrypted, and no password was given. \"openssl pkey -in FILE -out NEW\" writes "
                + "it without one.");
        }

        return Guard(path, "key", () => Import(ECDsa.Create) ?? Import(RSA.Create)
            ?? throw new InvalidDataException(
                isEncrypted
                    ? $"The key in {path} cannot be decrypted: the password is wrong."
                    : $"The key in {path} cannot be used: it is corrupt, or neither an RSA nor an ECDSA key."));

        AsymmetricAlgorithm? Import(Func<AsymmetricAlgorithm> create)
        {
            var key = create();
            try
            {
                if (pem is null)
                    key.ImportPkcs8PrivateKey(bytes, out _);
                else if (isEncrypted)
                    key.ImportFromEncryptedPem(pem, password);
                else
                    key.ImportFromPem(pem);
                return key;
            }
            catch (Exception exception) when (exception is CryptographicException or ArgumentException)
            {
                key.Dispose();
                return null;
            }
        }
    }

    private static X509Certificate2 LoadPfx(string path, byte[] bytes, string? password, KeyUse use)
    {
        try
        {
            // Windows keeps the key for as long as the certificate is in use.
            return X509CertificateLoader.LoadPkcs12(bytes, password, X509KeyStorageFlags.Exportable | StorageFor(use));
        }
        catch (CryptographicException) when (X509Certificate2.GetCertContentType(bytes) == X509ContentType.Pkcs12)
        {
            string problem = password is null ? "it needs a password" : "the password is wrong";
            throw new InvalidDataException($"{path} cannot be opened: {problem}, or it is corrupt.");
        }
    }

    private static X509Certificate2 WithoutKey(X509Certificate2 certificate)
    {
        using (certificate)
            return X509CertificateLoader.LoadCertificate(certificate.RawData);
    }

    private static byte[] ReadBytes(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            if (file.Length > MaxBytes)
                throw new InvalidDataException($"{path} is too large to be a certificate or a key.");
            byte[] bytes = new byte[file.Length];
            file.ReadExactly(bytes);
            return bytes.Length > 0 ? bytes : throw new InvalidDataException($"{path} is empty.");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            string cause = exception switch
            {
                FileNotFoundException or DirectoryNotFoundException => "there is no such file",
                UnauthorizedAccessException => "permission denied, or it is a directory",
                _ => exception.Message.TrimEnd('.'),
            };
            throw new IOException($"{path} cannot be read: {cause}.");
        }
    }

    // Returns null unless the file is PEM. Windows editors and shells write UTF-16, or UTF-8 with a BOM.
    private static string? TextOf(byte[] bytes)
    {
        using var reader = new StreamReader(
            new MemoryStream(bytes), Encoding.UTF8, detectEncodingFromByteOrderMarks: true);
        string text = reader.ReadToEnd();
        return text.Contains(PemBegin, StringComparison.Ordinal) ? text : null;
    }

    private static bool HasLabel(string pem, string label) =>
        pem.Contains($"{PemBegin}{label}-----", StringComparison.Ordinal);

    private static string ExplainLabels(string path, string pem, string wanted)
    {
        var labels = pem.Split(PemBegin).Skip(1).Select(part => part.Split("-----")[0].ToLowerInvariant());
        return $"{path} has no {wanted}; it contains: {string.Join(", ", labels)}.";
    }

    private static string NotReadable(string path, string what, string reason) =>
        $"{path} is not a readable {what} ({reason}). Supported formats are PEM, DER and PFX.";

    private static T Guard<T>(string path, string what, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (CryptographicException exception)
        {
            throw new InvalidDataException(NotReadable(path, what, exception.Message.TrimEnd('.')));
        }
    }
}
