using System.CommandLine;
using System.CommandLine.Parsing;
using ScoutFs.Platform.Text;

namespace ScoutFs.Cli.Shared;

/// <summary>Options that take numbers and sizes in the syntax of Linux scoutfs.</summary>
internal static class CliNumbers
{
    /// <summary>An option that takes a number.</summary>
    /// <param name="helpName">Name of the value in help.</param>
    /// <param name="name">Long name with dashes.</param>
    /// <param name="aliases">Short names.</param>
    public static Option<ulong?> NumberOption(string helpName, string name, params string[] aliases) =>
        new(name, aliases) { HelpName = helpName, CustomParser = result => Parse(result, isSize: false) };

    /// <summary>An option that takes a size.</summary>
    /// <param name="helpName">Name of the value in help.</param>
    /// <param name="name">Long name with dashes.</param>
    /// <param name="aliases">Short names.</param>
    public static Option<ulong?> SizeOption(string helpName, string name, params string[] aliases) =>
        new(name, aliases) { HelpName = helpName, CustomParser = result => Parse(result, isSize: true) };

    private static ulong? Parse(ArgumentResult result, bool isSize)
    {
        string text = result.Tokens[0].Value;
        string? fault = isSize
            ? NumberParser.TryParseSize(text, out ulong value)
            : NumberParser.TryParse(text, out value);
        if (fault is null)
            return value;
        result.AddError(fault);
        return null;
    }
}
