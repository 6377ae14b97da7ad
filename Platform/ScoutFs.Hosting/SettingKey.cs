namespace ScoutFs.Hosting;

/// <summary>A configuration key that a program has read. The reference manual is generated from these.</summary>
/// <param name="Name">The key, with colons between its components.</param>
/// <param name="Values">Human-readable valid values.</param>
/// <param name="Fallback">The value if no file has the key; null if there is none.</param>
/// <param name="OldName">The name in earlier releases, or null.</param>
public sealed record SettingKey(string Name, string Values, string? Fallback, string? OldName)
{
    /// <summary>The <see cref="Values"/> of a list.</summary>
    public const string List = "list of strings";
}
