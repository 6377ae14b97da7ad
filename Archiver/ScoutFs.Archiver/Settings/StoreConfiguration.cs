using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using ScoutFs.Archiver.Stores;
using ScoutFs.Hosting;
using ScoutFs.Platform.Permissions;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Settings;

/// <summary>Reads the keys "store" and "stores".</summary>
internal static class StoreConfiguration
{
    /// <summary>All stores in their order, "store" first. There is at least one.</summary>
    public static IReadOnlyList<StoreSettings> Read(SettingsReader reader)
    {
        var keys = reader.Entries("stores");
        var stores = new List<StoreSettings>();
        if (TryRead(reader, "store", StoreSettings.DefaultName) is { } first)
            stores.Add(first);
        else if (keys.Count == 0 || (reader.Text("store:name", "") + reader.Text("store:bandwidth", "")).Length > 0)
            throw NoLocation(reader, "store");
        foreach (string key in keys)
        {
            var store = TryRead(reader, key, "") ?? throw NoLocation(reader, key);
            if (stores.Exists(other => other.Name.Equals(store.Name, StringComparison.OrdinalIgnoreCase)))
                throw reader.Refusal($"{key}:name", "another store has that name");
            if (stores.Find(other => Overlap(other, store)) is { } same)
            {
                throw reader.Refusal(
                    key, $"{store.Location} overlaps the store \"{same.Name}\". Each needs a location of its own");
            }

            stores.Add(store);
        }

        var drives = stores.SelectMany(store => store.Tape?.Drives ?? []).CountBy(drive => drive);
        return drives.FirstOrDefault(drive => drive.Value > 1).Key is { } shared
            ? throw reader.Refusal(keys is [] ? "store" : "stores",
                $"the drive {shared} is named twice. Each tape store needs its own drives")
            : stores;
    }

    /// <summary>The keys of the entries of a list of groups.</summary>
    public static IReadOnlyList<string> Entries(this SettingsReader reader, string key)
    {
        var names = reader.Groups(key);
        return names.All(name => name.All(char.IsAsciiDigit))
            ? [.. names.Select(name => $"{key}:{name}")]
            : throw reader.Refusal(key, "it must be a list, such as [ { ... }, { ... } ]");
    }

    /// <summary>A number of bytes, as 64K; null when the key is absent.</summary>
    public static ulong? Size(this SettingsReader reader, string key)
    {
        string text = reader.Text(key, "");
        if (text.Length == 0)
            return null;
        return NumberParser.TryParseSize(text, out ulong size) is { } fault
            ? throw reader.Refusal(key, $"it must be a size such as 64K or 1M ({fault})")
            : size;
    }

    /// <summary>Bytes per second; 0: unlimited.</summary>
    public static ulong Bandwidth(this SettingsReader reader, string key)
    {
        ulong rate = reader.Size(key) ?? 0;
        return rate is > 0 and < 64 << 10
            ? throw reader.Refusal(key, "it is in bytes per second, as 50M, and must be 64K or more; 0: no limit")
            : rate;
    }

    /// <summary>The path of a file with a secret; null when the key is absent.</summary>
    public static string? SecretFile(this SettingsReader reader, string key)
    {
        // The refusal names the group, because it would quote the value, which may be the secret itself.
        string path = reader.Text(key, "");
        int dot = key.LastIndexOf(':');
        return path.Length == 0 ? null
            : Path.IsPathFullyQualified(path)
                && !path.Contains('\0', StringComparison.Ordinal) && !SecretText.IsIn(path)
            ? path
            : throw reader.Refusal(key[..dot], $"its {key[(dot + 1)..]} must be the absolute path of a file");
    }

    private static NodeException NoLocation(SettingsReader reader, string key)
    {
        string name = key.Replace(':', '.');
        return reader.Refusal(
            $"{key}:directory",
            $"one of {name}.directory, {name}.s3.bucket and {name}.azure.url must say where the archive is");
    }

    // Symbolic links and second addresses of a service are found by the labels of the stores.
    private static bool Overlap(StoreSettings one, StoreSettings other)
    {
        if (!one.IsDirectory || !other.IsDirectory)
            return one.Location == other.Location && one.Bucket?.Endpoint == other.Bucket?.Endpoint;
        string first = one.Location + Path.DirectorySeparatorChar;
        string second = other.Location + Path.DirectorySeparatorChar;
        return first.StartsWith(second, StringComparison.Ordinal) || second.StartsWith(first, StringComparison.Ordinal);
    }

    // Null: it has no location.
    private static StoreSettings? TryRead(SettingsReader reader, string key, string defaultName)
    {
        string name = reader.Text($"{key}:name", defaultName);
        ulong bandwidth = reader.Bandwidth($"{key}:bandwidth");
        bool isCold = reader.Text($"{key}:cold", "").Length > 0
            && reader.Choice($"{key}:cold", ("true", true), ("false", false));
        string directory = reader.Text($"{key}:directory", "");
        string bucket = reader.Text($"{key}:s3:bucket", "");
        string prefix = reader.Text($"{key}:s3:prefix", "").Trim('/');
        string endpoint = reader.Text($"{key}:s3:endpoint", "");
        string region = reader.Text($"{key}:s3:region", "us-east-1");
        string credentialsFile = reader.Text($"{key}:s3:credentialsFile", "");
        string profile = reader.Text($"{key}:s3:profile", "default");
        var azure = AzureConfiguration.TryRead(reader, $"{key}:azure");
        string? keyFile = reader.SecretFile($"{key}:encryption:keyFile");
        var tape = TapeConfiguration.TryRead(reader, $"{key}:tape");
        if (tape is not null && azure?.Tier is not (null or BlobTier.Hot))
            throw reader.Refusal($"{key}:azure:tier", "the cache of a tape store must be hot");
        int locations = new[] { directory, bucket, $"{azure?.Url}" }.Count(location => location.Length > 0);
        if (locations == 0 && keyFile is null && tape is null)
            return null;
        if (locations != 1)
            throw NoLocation(reader, key);
        if (name.Length == 0 || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.'))
            throw reader.Refusal($"{key}:name", "each store needs a name of letters, digits, -, _ and .");
        var store = new StoreSettings("", null, "", "") { Name = name, BytesPerSecond = bandwidth, IsCold = isCold };
        store = store with { Reserve = (512 << 10, 32 << 20), KeyFile = keyFile, Azure = azure, Tape = tape };
        if (azure is not null)
            return store;
        if (directory.Length > 0)
        {
            return Path.IsPathFullyQualified(directory) && !directory.Contains('\0', StringComparison.Ordinal)
                ? store with { Directory = directory }
                : throw reader.Refusal($"{key}:directory", "it must be an absolute path");
        }

        Uri? address = null;
        if (endpoint.Length > 0
            && !(Uri.TryCreate(endpoint, UriKind.Absolute, out address) && address.Scheme is "http" or "https"))
            throw reader.Refusal($"{key}:s3:endpoint", "it must be an address such as https://s3.example.org");
        if (region.Length == 0)
            throw reader.Refusal($"{key}:s3:region", "it must be a region; services other than Amazon S3 accept any");
        var place = new S3Location(address, region, bucket, prefix.Length == 0 ? "" : prefix + "/");
        return store with { Bucket = place, CredentialsFile = credentialsFile, Profile = profile };
    }
}
