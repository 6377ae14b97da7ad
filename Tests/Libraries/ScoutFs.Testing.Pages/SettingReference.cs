using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Hosting;
using static ScoutFs.Testing.Pages.ReferencePage;

namespace ScoutFs.Testing.Pages;

/// <summary>Formats the configuration keys that a program reads as Markdown.</summary>
internal static class SettingReference
{
    /// <summary>Reads a sample configuration, and formats every key that the program asked for.</summary>
    /// <param name="defaults">The shipped file with the defaults, relative to the repository.</param>
    /// <param name="sample">A configuration with one entry in each list, so that the program reads all keys.</param>
    /// <param name="read">The program's reader.</param>
    /// <param name="descriptions">All keys in page order. A default is given only where the code computes it.</param>
    /// <param name="everyday">The keys of the first table. All others are advanced.</param>
    public static string[] Keys(
        string defaults,
        string sample,
        Action<SettingsReader> read,
        IReadOnlyList<(string Key, string Text, string? Default)> descriptions,
        string[] everyday)
    {
        defaults = Path.GetFullPath(Path.Combine(Root, defaults));
        string file = Path.GetTempFileName();
        try
        {
            File.WriteAllText(file, sample);
            var reader = new SettingsReader(defaults, file);
            read(reader);
            var shipped = new SettingsReader(defaults);

            // The entries of a list of texts are no keys of their own.
            var keys = reader.Keys.Where(key => !key.Name.EndsWith(":0", StringComparison.Ordinal))
                .ToDictionary(key => Readable(key.Name), StringComparer.Ordinal);
            string[] described = [.. descriptions.Select(entry => entry.Key)];
            Assert.That(keys.Keys.Except(described), Is.Empty, "Describe these keys in this test");
            Assert.That(described.Except(keys.Keys), Is.Empty, "The program does not read these keys");
            Assert.That(everyday, Is.SubsetOf(described).And.Length.AtMost(14));
            return ["### Everyday keys", TableOf(isEveryday: true), "### Advanced keys", TableOf(isEveryday: false)];

            string TableOf(bool isEveryday) => Table(
                ["Key", "Values", "Default", "Description"],
                from entry in descriptions
                where everyday.Contains(entry.Key) == isEveryday
                let key = keys[entry.Key]
                select new[]
                {
                    Code(entry.Key),
                    key.Values,
                    entry.Default ?? DefaultOf(key, shipped),
                    entry.Text + (key.OldName is null ? "" : $" Alias: {Code(Readable(key.OldName))}."),
                });
        }
        finally
        {
            File.Delete(file);
        }
    }

    private static string DefaultOf(SettingKey key, SettingsReader shipped)
    {
        if (key.Values == SettingKey.List)
            return shipped.Texts(key.Name) is { Count: > 0 } texts ? Code(string.Join(", ", texts)) : "empty";
        string? text = shipped.IsInLastFile(key.Name) ? shipped.Text(key.Name) : key.Fallback;
        return text switch
        {
            null => "required",
            "" => "none",
            "True" or "False" => Code(text.ToLowerInvariant()),
            _ => Code(text),
        };
    }

    private static string Readable(string key) => key.Replace(":0:", "[].", StringComparison.Ordinal).Replace(':', '.');
}
