using System;
using System.Collections.Generic;
using System.CommandLine;
using System.Linq;

namespace ScoutFs.Cli.Shared;

/// <summary>Parses arguments like getopt_long(3): <c>-V5</c>, <c>-Us</c>, abbreviations such as <c>--data=5</c> for
/// <c>--data-version</c>, values that begin with a dash, and the same error messages.</summary>
/// <remarks>Scripts depend on this syntax, and System.CommandLine differs. The arguments are therefore rewritten into
/// an unambiguous form: each option in full with its value, then --, then the operands.</remarks>
internal static class GnuArguments
{
    private const string End = "--";
    private const string Help = "--help";

    /// <summary>Normalizes the arguments that follow a command's name.</summary>
    /// <param name="command">The command.</param>
    /// <param name="words">The arguments as typed.</param>
    /// <param name="arranged">The equivalent arguments for System.CommandLine.</param>
    /// <returns>Null, or an error message in the format of getopt_long(3).</returns>
    public static string? TryArrange(Command command, IReadOnlyList<string> words, out string[] arranged)
    {
        var options = new List<string>();
        var operands = new List<string>();
        string? fault = null;
        for (int i = 0; i < words.Count && fault is null; i++)
        {
            string word = words[i];
            if (word == End)
            {
                operands.AddRange(words.Skip(i + 1));
                break;
            }

            if (word is Help or "--usage" or "-?")
            {
                arranged = [Help];
                return null;
            }

            if (word.StartsWith(End, StringComparison.Ordinal))
                fault = AddLong(command, words, ref i, options);
            else if (word.Length > 1 && word[0] == '-')
                fault = AddShort(command, words, ref i, options);
            else
                operands.Add(word);
        }

        arranged = [.. options, End, .. operands];
        return fault;
    }

    private static string? AddLong(Command command, IReadOnlyList<string> words, ref int i, List<string> options)
    {
        string[] parts = words[i].Split('=', 2);
        string name = parts[0];
        var found = command.Options.Where(option => option.Name == name || option.Aliases.Contains(name)).ToList();
        if (found.Count == 0)
        {
            found =
            [
                .. command.Options.Where(option => option.Name.StartsWith(name, StringComparison.Ordinal)
                    || option.Aliases.Any(alias => alias.StartsWith(name, StringComparison.Ordinal))),
            ];
        }

        if (found.Count != 1)
        {
            return found.Count == 0
                ? $"unrecognized option '{words[i]}'"
                : $"option '{words[i]}' is ambiguous; possibilities: "
                    + string.Join(' ', found.Select(option => $"'{option.Name}'"));
        }

        if (IsFlag(found[0]))
        {
            options.Add(found[0].Name);
            return parts.Length == 1 ? null : $"option '{name}' doesn't allow an argument";
        }

        if (parts.Length == 1 && ++i == words.Count)
            return $"option '{name}' requires an argument";
        Add(options, found[0], parts.Length == 1 ? words[i] : parts[1]);
        return null;
    }

    private static string? AddShort(Command command, IReadOnlyList<string> words, ref int i, List<string> options)
    {
        string word = words[i];
        for (int at = 1; at < word.Length; at++)
        {
            string name = $"-{word[at]}";
            var option = command.Options.FirstOrDefault(option => option.Aliases.Contains(name));
            if (option is null)
                return $"invalid option -- '{word[at]}'";
            if (IsFlag(option))
            {
                options.Add(option.Name);
                continue;
            }

            if (at + 1 == word.Length && ++i == words.Count)
                return $"option requires an argument -- '{word[at]}'";
            Add(options, option, at + 1 < word.Length ? word[(at + 1)..] : words[i]);
            break;
        }

        return null;
    }

    private static bool IsFlag(Option option) => option.ValueType == typeof(bool);

    // If an option is repeated, the last occurrence wins.
    private static void Add(List<string> options, Option option, string value)
    {
        string start = option.Name + "=";
        _ = options.RemoveAll(known => known.StartsWith(start, StringComparison.Ordinal));
        options.Add(start + value);
    }
}
