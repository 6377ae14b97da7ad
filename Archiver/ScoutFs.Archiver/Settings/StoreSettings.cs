using System;
using System.IO;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;

namespace ScoutFs.Archiver.Settings;

/// <summary>A store of the archive: a directory, a bucket or an Azure container.</summary>
/// <param name="Directory">Directory, or empty.</param>
/// <param name="Bucket">Bucket, or null.</param>
/// <param name="CredentialsFile">File with its keys; empty: the environment, then ~/.aws/credentials.</param>
/// <param name="Profile">Section of that file.</param>
internal sealed record StoreSettings(string Directory, S3Location? Bucket, string CredentialsFile, string Profile)
{
    /// <summary>The name of the key "store" unless it has another one.</summary>
    public const string DefaultName = "primary";

    /// <summary>What policies, commands and messages call it.</summary>
    public string Name { get; init; } = DefaultName;

    /// <summary>Limit for file data that one process reads and writes; 0: none.</summary>
    public ulong BytesPerSecond { get; init; }

    /// <summary>Reading file data is slow or costly although no storage class says so, as on tape.</summary>
    public bool IsCold { get; init; }

    /// <summary>The limits of the space that is kept for cleaning; 0: none.</summary>
    public (long MinBytes, long MaxBytes) Reserve { get; init; }

    /// <summary>The container, or null.</summary>
    public AzureLocation? Azure { get; init; }

    /// <summary>The file with a key that opens it; null: it is not encrypted.</summary>
    public string? KeyFile { get; init; }

    /// <summary>The library for which it is the cache, or null.</summary>
    public TapeSettings? Tape { get; init; }

    /// <summary>How it behaves.</summary>
    public StoreTraits Traits => Tape?.TraitsOf(isEncrypted: KeyFile is not null) ?? new();

    /// <summary>Whether it is a directory.</summary>
    public bool IsDirectory => Bucket is null && Azure is null;

    /// <summary>Its path or URL.</summary>
    public string Location =>
        Azure is not null ? $"{Azure.Url}"
        : Bucket is null ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(Directory))
        : $"s3://{Bucket.Bucket}/{Bucket.Prefix}";

    /// <summary>Connects to its medium.</summary>
    /// <exception cref="StoreException">The directory or the credentials are missing.</exception>
    public IObjectStore Open(TimeProvider time, StoreTraffic traffic)
    {
        if (Azure is not null)
        {
            var blobs = new AzureStore(new(Azure, new()) { Traffic = traffic });
            return new RewritingStore(new TieredStore(blobs, Azure.Tier ?? BlobTier.Hot, time), blobs.Versions, time);
        }

        if (Bucket is null)
            return new RewritingStore(new DirectoryStore(Directory, time) { Traffic = traffic }, null, time);
        var bucket = new S3Store(Bucket, S3Credentials.Read(CredentialsFile, Profile), IsCold) { Traffic = traffic };
        return new RewritingStore(bucket, bucket.Versions, time);
    }
}
