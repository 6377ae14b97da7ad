using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;

namespace ScoutFs.Declarations;

/// <summary>Prints a static assertion for each Windows declaration, for the script <c>check</c> in this folder. Takes
/// the table of SDK names and the assemblies, and runs in the root of the repository.</summary>
internal static class Program
{
    private const string Unchecked = "unchecked";

    private static int Main(string[] arguments)
    {
        if (arguments is not [var tablePath, _, ..])
        {
            Console.Error.WriteLine("Usage: ScoutFs.Declarations TABLE ASSEMBLY...");
            return 64;
        }

        List<string> faults = [];
        var table = ReadTable(tablePath, faults);
        var unused = table.Keys.ToHashSet();
        foreach (string path in arguments[1..])
        {
            using var assembly = new CompiledAssembly(path);
            foreach (var declaration in assembly.Read())
            {
                string name = $"{declaration.Owner}.{declaration.Name}";
                _ = unused.Remove(name);
                if ((table.GetValueOrDefault(name) ?? declaration.DefaultName) is not { } sdk)
                    faults.Add($"{name} ({declaration.Ours}) needs its SDK name, or a place after \"{Unchecked}\".");
                else if (sdk != Unchecked)
                    Console.WriteLine($"static_assert({declaration.Condition(sdk)}, \"{name}: {declaration.Ours}\");");
            }
        }

        faults.AddRange(unused.Select(name => $"{name} is listed, but no Windows code declares it."));
        foreach (string fault in faults)
            Console.Error.WriteLine($"{tablePath}: {fault}");
        return faults.Count == 0 ? 0 : 1;
    }

    /// <summary>Maps "type.member" to an expression of the SDK, or to <see cref="Unchecked"/>.</summary>
    private static Dictionary<string, string> ReadTable(string path, List<string> faults)
    {
        Dictionary<string, string> table = [];
        string owner = "";

        // An indented line continues the previous one.
        string text = File.ReadAllText(path).Replace("\n  ", " ", StringComparison.Ordinal);
        foreach (string line in text.Split('\n').Select(line => line.Split('#')[0].Trim()))
        {
            if (line is ['[', .. var type, ']'])
                owner = type;
            else if (line.Split(" = ", 2) is [var member, var sdk])
                Add(member, sdk);
            else if (line.Split(' ') is [Unchecked, .. var members])
                Array.ForEach(members, name => Add(name, Unchecked));
            else if (line.Length > 0)
                faults.Add($"\"{line}\" is none of [TYPE], NAME = EXPRESSION and {Unchecked} NAME...");
        }

        return table;

        void Add(string member, string sdk)
        {
            if (!table.TryAdd($"{owner}.{member}", sdk))
                faults.Add($"{owner}.{member} is listed twice.");
        }
    }
}
