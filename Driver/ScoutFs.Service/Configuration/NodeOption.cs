using System;
using System.Globalization;

namespace ScoutFs.Service.Configuration;

/// <summary>Defines one mount option: its name, its valid values and the setting that it changes.</summary>
/// <param name="Name">The documented name.</param>
/// <param name="Range">Human-readable valid values, such as "1..1024"; empty for a flag.</param>
/// <param name="With">Applies a value; returns null if it is invalid.</param>
/// <param name="TextOf">Formats the current value; returns null if there is nothing to show.</param>
internal sealed record NodeOption(
    string Name,
    string Range,
    Func<NodeOptions, string, NodeOptions?> With,
    Func<NodeOptions, string?> TextOf)
{
    /// <summary>May change while mounted.</summary>
    public bool IsChangeable { get; init; }

    /// <summary>Applied by the front end, not by the engine.</summary>
    public bool IsOfFrontEnd { get; init; }

    /// <summary>May be given only once, as in Linux scoutfs.</summary>
    public bool IsSingle { get; init; }

    /// <summary>The description in the help.</summary>
    public string Meaning { get; init; } = "";

    /// <summary>The name in earlier releases, or null. It is still accepted, and status reports use it.</summary>
    public string? OldName { get; init; }

    /// <summary>The default as the help shows it; null if <see cref="TextOf"/> provides it.</summary>
    public string? Default { get; init; }

    /// <summary>An option without a value.</summary>
    public static NodeOption Flag(
        string name, Func<NodeOptions, NodeOptions> with, Func<NodeOptions, bool> isSet, string meaning) =>
        new(name, "", (options, _) => with(options), options => isSet(options) ? "" : null) { Meaning = meaning };

    /// <summary>A decimal number.</summary>
    public static NodeOption Number(
        string name,
        ulong min,
        ulong max,
        Func<NodeOptions, ulong, NodeOptions> with,
        Func<NodeOptions, ulong?> valueOf,
        string meaning) => new(
            name,
            string.Create(CultureInfo.InvariantCulture, $"{min}..{max}"),
            (options, text) => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong number)
                && number >= min && number <= max
                ? with(options, number)
                : null,
            options => valueOf(options)?.ToString(CultureInfo.InvariantCulture))
        { Meaning = meaning };
}
