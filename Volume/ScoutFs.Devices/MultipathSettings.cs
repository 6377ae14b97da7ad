using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;

namespace ScoutFs.Devices;

/// <summary>Reads from multipath.conf(5) whether multipathd registers the paths of a map itself.</summary>
internal static partial class MultipathSettings
{
    /// <summary>Finds a reservation key that applies to a map.</summary>
    /// <param name="root">Root directory.</param>
    /// <param name="wwid">WWID of the map.</param>
    /// <returns>The file that has the key, or null.</returns>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static string? FindReservationKey(string root, string wwid)
    {
        var settings = Read(Path.Join(root, "etc/multipath.conf"), wwid);
        string folder = PathOf("config_dir", "etc/multipath/conf.d");
        if (Directory.Exists(folder))
            settings.AddRange(Directory.GetFiles(folder, "*.conf").SelectMany(file => Read(file, wwid)));
        var keys = settings.FindAll(static setting => setting.Name == "reservation_key");
        if (keys.Find(static key => key.Value != "file") is { } literal)
            return literal.File;

        // "reservation_key file": mpathpersist keeps a line of key and WWID for each map that it has registered.
        string keyFile = PathOf("prkeys_file", "etc/multipath/prkeys");
        return keys.Count > 0 && WordsOf(keyFile).Any(words => words.Skip(1).Contains(wwid)) ? keyFile : null;

        string PathOf(string name, string usual) =>
            Path.Join(root, (settings.FindLast(setting => setting.Name == name)?.Value ?? usual).TrimStart('/'));
    }

    /// <summary>The settings of a file, without those of sections for other maps.</summary>
    private static List<Setting> Read(string file, string wwid)
    {
        var settings = new List<Setting>();
        int sectionStart = -1;
        foreach (string[] words in WordsOf(file))
        {
            if (words is ["multipath", ..])
            {
                sectionStart = settings.Count;
            }
            else if (words is [var name, var value, ..])
            {
                settings.Add(new Setting(file, name, value));
            }

            if (sectionStart < 0 || !words.Contains("}"))
                continue;
            if (settings.Skip(sectionStart).Any(setting => setting.Name == "wwid" && setting.Value != wwid))
                settings.RemoveRange(sectionStart, settings.Count - sectionStart);
            sectionStart = -1;
        }

        return settings;
    }

    private static IEnumerable<string[]> WordsOf(string file) => (File.Exists(file) ? File.ReadAllLines(file) : [])
        .Select(static line => Word().Matches(line)
            .Select(static word => word.Value)
            .TakeWhile(static word => word is not ("#" or "!"))
            .Select(static word => word.Trim('"'))
            .ToArray());

    [GeneratedRegex("\"[^\"]*\"|[{}#!]|[^\\s{}#!\"]+")]
    private static partial Regex Word();

    private sealed record Setting(string File, string Name, string Value);
}
