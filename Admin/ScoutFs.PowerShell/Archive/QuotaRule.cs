using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Xml.Linq;
using ScoutFs.PowerShell.Shared;
using ScoutFs.PowerShell.Volumes;

namespace ScoutFs.PowerShell.Archive;

/// <summary>A quota rule.</summary>
public sealed class QuotaRule
{
    // Indexed by the source numbers of archive.proto.
    private const string Sources = "LPUG";

    /// <summary>Reads a QuotaRule of archive.proto.</summary>
    internal QuotaRule(string mountPoint, Json rule)
    {
        MountPoint = mountPoint;
        Priority = (int)rule["priority"].Number;
        Name = [.. rule["names"].Items.Select(name => string.Format(
            CultureInfo.InvariantCulture,
            "{0},{1},{2}",
            name["value"].Number,
            Sources[(int)name["source"].Number],
            name["isSelected"].IsTrue ? 'S' : '-'))];
        Operation = rule["operation"].Number == 0 ? "Create" : "Write";
        Limit = rule["limit"].Number;
        OfCount = rule["isOfCount"].IsTrue;
    }

    /// <summary>Where the volume is mounted.</summary>
    public string MountPoint { get; }

    /// <summary>The matching rule with the highest priority applies.</summary>
    public int Priority { get; }

    /// <summary>Name of the total that is compared, as the command line writes its three parts.</summary>
    public string[] Name { get; }

    /// <summary>Create limits file creation; Write limits writing file data.</summary>
    public string Operation { get; }

    /// <summary>The limit on the total.</summary>
    public ulong Limit { get; }

    /// <summary>The total's count is compared, not its sum.</summary>
    public bool OfCount { get; }

    /// <summary>The rule as the command line lists it: "7 1,L,- 0,U,S 3,L,- I 1000 C".</summary>
    public override string ToString() => string.Format(
        CultureInfo.InvariantCulture,
        "{0} {1} {2} {3} {4}",
        Priority,
        string.Join(" ", Name),
        Operation == "Create" ? "I" : "D",
        Limit,
        OfCount ? "C" : "-");

    /// <summary>The rules of a cmdlet's volume, highest priority first.</summary>
    internal static List<QuotaRule> ListOf(VolumeCmdlet cmdlet) =>
    [
        .. cmdlet.Call("ListQuotaRules", cmdlet.Volume)
            .SelectMany(piece => piece["answer"]["rules"].Items
                .Select(rule => new QuotaRule(piece["mountPoint"].Text, rule)))
            .OrderByDescending(rule => rule.Priority),
    ];

    /// <summary>A rule for a request.</summary>
    internal static (string Name, object? Value)[] RequestOf(
        int priority, IReadOnlyList<string> names, string operation, ulong limit, bool ofCount) =>
    [
        ("priority", priority),
        ("names", names.Select(PartOf).ToList()),
        ("operation", operation == "Create" ? 0 : 1),
        ("limit", limit),
        ("isOfCount", ofCount),
    ];

    /// <summary>A rule for a request, from its text.</summary>
    internal static (string Name, object? Value)[] RequestOf(string line)
    {
        const int names = 3;
        string[] words = line.Split([' '], StringSplitOptions.RemoveEmptyEntries);
        if (words.Length != names + 4
            || !byte.TryParse(words[0], NumberStyles.None, CultureInfo.InvariantCulture, out byte priority)
            || words[names + 1] is not ("I" or "D") || words[names + 3] is not ("C" or "-")
            || !ulong.TryParse(words[names + 2], NumberStyles.None, CultureInfo.InvariantCulture, out ulong limit))
        {
            throw new ScoutFsException(
                "Invalid", $"\"{line.Trim()}\" is not a quota rule. Export-ScoutFsQuotaRule shows the format.");
        }

        string operation = words[names + 1] == "I" ? "Create" : "Write";
        return RequestOf(priority, words.Skip(1).Take(names).ToList(), operation, limit, words[names + 3] == "C");
    }

    /// <summary>Part of a name for a request: "13,L,-".</summary>
    private static XElement PartOf(string text)
    {
        string[] words = text.Split(',');
        bool isWhole = words.Length == 3 && words[1].Length == 1;
        int source = isWhole ? Sources.IndexOf(words[1], StringComparison.Ordinal) : -1;
        if (source < 0 || words[2] is not ("S" or "-")
            || !ulong.TryParse(words[0], NumberStyles.None, CultureInfo.InvariantCulture, out ulong value))
        {
            throw new ScoutFsException(
                "Invalid",
                $"\"{text}\" is not a valid part of a rule's name. Use NUMBER,SOURCE,SELECTED. SOURCE is L (literal), "
                + "P (project), U (user) or G (group). SELECTED is S to match only that number, otherwise -.");
        }

        return Json.Object("item", ("value", value), ("source", source), ("isSelected", words[2] == "S"));
    }
}
