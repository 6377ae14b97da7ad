using System;
using System.IO;
using System.Linq;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Live;

/// <summary>What the manual tells an administrator to type to set up a cluster, extracted from its code blocks.
/// </summary>
/// <param name="Init">The command for the first host.</param>
/// <param name="Join">The command for the other hosts, with the word TOKEN.</param>
/// <param name="FenceScript">The example of a fence program.</param>
internal sealed record Manual(string Init, string Join, string FenceScript)
{
    /// <summary>The source tree that this program was built in.</summary>
    public static string Sources { get; } = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../../../.."));

    /// <summary>The hosts' addresses.</summary>
    public string[] Addresses => ValueOf("--node").Split(',');

    /// <summary>Where the fence program is to be on the first host.</summary>
    public string FenceProgram => ValueOf("--fence-program");

    /// <summary>Metadata device, data device and mount point.</summary>
    public string[] Operands => Init.Split(' ')[^3..];

    /// <summary>Reads the page.</summary>
    public static Manual Read()
    {
        string page = Path.Combine(Sources, "docs", "OPERATIONS.md");
        string[] blocks = [.. File.ReadAllText(page).Split("```").Where(static (_, index) => index % 2 == 1)];
        return new Manual(Block("scoutfs cluster init "), Block("scoutfs cluster join "), Block("#!/bin/sh") + "\n");

        // Blocks in numbered lists are indented by three spaces.
        string Block(string start) => blocks
            .Select(static block => block.Replace("\n   ", "\n", StringComparison.Ordinal).Trim())
            .FirstOrDefault(block => block.StartsWith(start, StringComparison.Ordinal))
            ?? throw new SoakFailure($"{page} has no code block that starts with \"{start}\".");
    }

    private string ValueOf(string option) => Init.Split(' ').SkipWhile(word => word != option).ElementAt(1);
}
