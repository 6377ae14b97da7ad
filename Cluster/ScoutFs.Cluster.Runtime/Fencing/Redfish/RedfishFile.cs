using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Platform.Permissions;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cluster.Runtime.Fencing.Redfish;

/// <summary>The file that names the Redfish controller of each node, with its credentials; see
/// docs/how-to/fence-with-redfish.md.</summary>
/// <remarks>An unusable file causes a <see cref="VolumeException"/>, whose message quotes no value of the file, because
/// any of them may be a misplaced password.</remarks>
public sealed class RedfishFile
{
    /// <summary>What the file is called in messages.</summary>
    public const string Role = "Redfish file";

    private const int MaxChars = 1 << 20;
    private const string PemBegin = "-----BEGIN CERTIFICATE-----";

    private static readonly string[] SharedKeys = ["user", "password", "ca", "powerOn", "matchFirmwareUuid"];
    private static readonly string[] NodeKeys = ["url", "sha256", "system", "uuid", .. SharedKeys];

    private readonly JsonObject _root;

    private RedfishFile(JsonObject root, string path)
    {
        _root = root;
        FilePath = path;
        RequireKeys(root, ["nodes", .. SharedKeys], "the file");
        if (root["nodes"] is not JsonObject { Count: > 0 } nodes)
            throw Invalid("it needs an object \"nodes\" with an entry for each node address");
        EmbedAuthorities(root);
        Controllers = [.. nodes.Select(entry => ReadEntry(entry.Key, entry.Value))];
        var addresses = Controllers.SelectMany(static controller => controller.Addresses);
        if (addresses.CountBy(static address => address).FirstOrDefault(static one => one.Value > 1).Key is { } twice)
            throw Invalid($"{twice} has more than one entry");
        foreach (var controller in Controllers)
        {
            if (Controllers.FirstOrDefault(other => other != controller && AreSame(other, controller)) is { } same)
            {
                throw Invalid($"{controller.Name} and {same.Name} may name the same system. Give each its own "
                    + "\"url\", \"system\" or \"uuid\", or list the addresses of one host in one key, with commas");
            }
        }
    }

    /// <summary>Where the file is.</summary>
    public string FilePath { get; }

    /// <summary>The addresses that have an entry.</summary>
    public IEnumerable<string> Addresses => Controllers.SelectMany(static controller => controller.Addresses);

    /// <summary>The entries.</summary>
    internal IReadOnlyList<RedfishController> Controllers { get; }

    /// <summary>Reads the file that a node uses, which other accounts must be unable to read or change.</summary>
    public static RedfishFile ReadInstalled(string path)
    {
        string text = ReadText(path);
        CertificateFiles.RequireTrusted(() =>
        {
            TrustedPaths.Require(path, Role);
            PrivateFile.Require(path, Role);
        });
        return Parse(text, path);
    }

    /// <summary>Reads a file that an administrator has named, to install a copy of it.</summary>
    public static RedfishFile ReadSource(string path) => Parse(ReadText(path), path);

    /// <summary>Parses the contents of a file.</summary>
    /// <param name="text">JSON, with optional comments.</param>
    /// <param name="path">Absolute; relative paths of CA files start in its folder.</param>
    public static RedfishFile Parse(string text, string path)
    {
        var options = new JsonDocumentOptions
        {
            CommentHandling = JsonCommentHandling.Skip,
            AllowTrailingCommas = true,
            AllowDuplicateProperties = false,
        };
        try
        {
            return new RedfishFile(JsonNode.Parse(text, documentOptions: options) as JsonObject ?? [], path);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            string where = exception is JsonException { LineNumber: { } line } ? $" in line {line + 1}" : "";
            throw new VolumeException(
                FsError.Invalid,
                $"The {Role} {path} is not valid JSON{where}, or has a key twice. Write \\ as \\\\ and \" as \\\".");
        }
    }

    /// <summary>Returns the contents with the CA certificates embedded, so that they work on any host.</summary>
    public string ToJson() => _root.ToJsonString(
        new JsonSerializerOptions { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping })
        + "\n";

    /// <summary>Whether another file has the same settings, apart from UUIDs that only this one has.</summary>
    public bool Includes(RedfishFile other) => JsonNode.DeepEquals(
        _root,
        other.WithUuids(Controllers.Where(static one => one.Uuid is not null)
            .ToDictionary(static one => one.Name, static one => one.Uuid!.Value))._root);

    /// <summary>Returns a copy in which entries without a UUID have the given one.</summary>
    internal RedfishFile WithUuids(IReadOnlyDictionary<string, Guid> uuids)
    {
        var root = (JsonObject)_root.DeepClone();
        foreach (var (name, entry) in root["nodes"]!.AsObject())
        {
            if (uuids.TryGetValue(name, out var uuid))
                entry!["uuid"] ??= uuid.ToString();
        }

        return new RedfishFile(root, FilePath);
    }

    private static bool AreSame(RedfishController one, RedfishController other) =>
        (one.Uuid is not null && one.Uuid == other.Uuid)
        || (one.Url == other.Url && (one.Uuid is null || other.Uuid is null)
            && (one.SystemId is null || other.SystemId is null || one.SystemId == other.SystemId));

    private static string ReadText(string path)
    {
        try
        {
            using var reader = new StreamReader(path, new UTF8Encoding(false, throwOnInvalidBytes: true));
            char[] text = new char[MaxChars];
            return new string(text, 0, reader.ReadBlock(text));
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new VolumeException(
                FsError.NotFound,
                $"The {Role} {path} does not exist. Create it with the controller and credentials of each node.");
        }
        catch (DecoderFallbackException)
        {
            throw new VolumeException(FsError.Invalid, $"The {Role} {path} is not valid UTF-8. Save it as UTF-8.");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new VolumeException(FsError.Io, $"The {Role} {path} cannot be read: {exception.Message}");
        }
    }

    private RedfishController ReadEntry(string name, JsonNode? value)
    {
        string[] addresses = name.Split(',', StringSplitOptions.TrimEntries);
        if (value is not JsonObject entry || !addresses.All(static text =>
            QuorumSlot.TryParseAddress(text, out uint address) && QuorumSlot.TextOf(address) == text))
            throw Invalid("each key in \"nodes\" must be the IPv4 address of a node, and its value an object");
        RequireKeys(entry, NodeKeys, $"the entry of {name}");
        EmbedAuthorities(entry);
        string? fingerprint = Text(entry, "sha256")?.Replace(":", "").Replace(" ", "").ToUpperInvariant();
        if (fingerprint is not null && (fingerprint.Length != 64 || !fingerprint.All(char.IsAsciiHexDigit)))
            throw Invalid($"\"sha256\" of {name} must be a certificate's fingerprint of 64 hexadecimal digits");
        if (fingerprint is not null && entry["ca"] is not null)
            throw Invalid($"{name} has both \"sha256\" and \"ca\"; give one");
        Guid? uuid = Text(entry, "uuid") is not { } given ? null
            : Guid.TryParse(given, out var parsed) ? parsed
            : throw Invalid($"\"uuid\" of {name} is not a UUID");
        return new RedfishController
        {
            Name = name,
            Addresses = addresses,
            Url = UrlOf(Required("url"), name),
            User = Required("user") is var user && !user.Contains(':')
                ? user
                : throw Invalid($"\"user\" of {name} must not contain a colon"),
            Password = Required("password"),
            Authorities = Text(entry, "ca") ?? Text(_root, "ca"),
            Fingerprint = fingerprint,
            SystemId = Text(entry, "system"),
            Uuid = uuid,
            MatchesFirmware = Flag(entry, "matchFirmwareUuid") ?? Flag(_root, "matchFirmwareUuid") ?? true,
            PowersOn = Flag(entry, "powerOn") ?? Flag(_root, "powerOn") ?? false,
        };

        string Required(string key) =>
            Text(entry, key) ?? Text(_root, key) ?? throw Invalid($"{name} has no \"{key}\"");
    }

    private Uri UrlOf(string text, string name) =>
        Uri.TryCreate(text.Contains("://", StringComparison.Ordinal) ? text : $"https://{text}", default, out var url)
        && url is { Scheme: "https", UserInfo: "", Query: "", Fragment: "" }
        && url.AbsolutePath.TrimEnd('/') is "" or "/redfish/v1"
            ? new Uri(url, "/")
            : throw Invalid($"\"url\" of {name} must have the form https://HOST or https://HOST:PORT");

    private void EmbedAuthorities(JsonObject settings)
    {
        if (Text(settings, "ca") is not { } value)
            return;
        X509Certificate2Collection certificates = [];
        try
        {
            if (value.Contains(PemBegin, StringComparison.Ordinal))
            {
                certificates.ImportFromPem(value);
            }
            else
            {
                string path = Path.GetFullPath(value, Path.GetDirectoryName(FilePath)!);
                CertificateFiles.RequireTrusted(() => TrustedPaths.RequireForCaller(path, "CA certificate"));
                certificates = CertificateFiles.ReadCertificates(path);
            }
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            certificates = [];
        }

        settings["ca"] = certificates.Count > 0
            ? certificates.ExportCertificatePems()
            : throw Invalid("\"ca\" must be the path of a certificate file, or certificates in PEM format");
        foreach (var certificate in certificates)
            certificate.Dispose();
    }

    private void RequireKeys(JsonObject settings, string[] keys, string where)
    {
        if (settings.Select(static entry => entry.Key).Except(keys).FirstOrDefault() is { } unknown)
        {
            string quoted = unknown.Length < 30 && unknown.All(char.IsAsciiLetter) ? $" \"{unknown}\"" : "";
            throw Invalid($"{where} has an unknown key{quoted}; valid keys are {string.Join(", ", keys)}");
        }
    }

    private string? Text(JsonObject settings, string key) => settings[key] switch
    {
        null => null,
        JsonValue value when value.TryGetValue(out string? text) && text.Length > 0 => text,
        _ => throw Invalid($"\"{key}\" must be a nonempty string in double quotes"),
    };

    private bool? Flag(JsonObject settings, string key) => settings[key] switch
    {
        null => null,
        JsonValue value when value.TryGetValue(out bool flag) => flag,
        _ => throw Invalid($"\"{key}\" must be true or false"),
    };

    private VolumeException Invalid(string fault) =>
        new(FsError.Invalid, $"The {Role} {FilePath} is invalid: {fault}.");
}
