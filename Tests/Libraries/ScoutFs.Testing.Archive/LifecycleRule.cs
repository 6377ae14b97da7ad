using System;

namespace ScoutFs.Testing.Archive;

/// <summary>A rule of a bucket that deletes current objects, or else moves them to a class that needs a restore.
/// </summary>
internal sealed record LifecycleRule(string Prefix, bool Deletes, DateTimeOffset Since)
{
    public bool Expires(string key) => Deletes && key.StartsWith(Prefix, StringComparison.Ordinal);
}
