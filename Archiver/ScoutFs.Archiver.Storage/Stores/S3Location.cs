using System;

namespace ScoutFs.Archiver.Stores;

/// <summary>The location of an archive in an S3 service.</summary>
/// <param name="Endpoint">The URL of the service; null: Amazon S3 in the region.</param>
/// <param name="Region">The region. Services other than Amazon S3 accept any.</param>
/// <param name="Bucket">An existing bucket.</param>
/// <param name="Prefix">The prefix of all keys. It is empty or ends in "/".</param>
internal sealed record S3Location(Uri? Endpoint, string Region, string Bucket, string Prefix);
