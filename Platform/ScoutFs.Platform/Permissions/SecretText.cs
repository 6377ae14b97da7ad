using System.Text.RegularExpressions;

namespace ScoutFs.Platform.Permissions;

/// <summary>Recognizes secrets that were pasted where a file name or an address belongs.</summary>
public static partial class SecretText
{
    /// <summary>Whether a text has an age key, or the signature or account key of an Azure store.</summary>
    public static bool IsIn(string text) => Secret().IsMatch(text);

    /// <summary>The text without them.</summary>
    public static string Redact(string text) => Secret().Replace(text, "(removed)");

    [GeneratedRegex(
        @"AGE-SECRET-KEY-1\w{50,}|(?<=[?&]sig=|AccountKey=)[\w%+/=]{20,}|(?<=^|"")[A-Z0-9+/]{86}==(?=$|"")",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Secret();
}
