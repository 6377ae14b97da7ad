namespace ScoutFs.Archiver.Stores;

/// <summary>What was asked of a store.</summary>
/// <param name="Verb">One of the constants.</param>
/// <param name="Key">The object or folder; empty: the whole store.</param>
/// <param name="Bytes">The offset of a read, or the length of a write.</param>
internal sealed record StoreRequest(string Verb, string Key = "", long Bytes = 0)
{
    /// <summary>The values of <see cref="Verb"/>. They are stored.</summary>
    public const string Read = "read", Find = "find", List = "list", Write = "write", Delete = "delete",
        Flush = "flush", Restore = "restore", Replicate = "replicate", Maintain = "maintain", Drive = "drive";

    /// <summary>Whether it changes nothing, and may be repeated as a test.</summary>
    public bool IsQuery() => Verb is Read or Find or List;
}
