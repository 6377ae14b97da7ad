using System;
using System.IO;
using System.Linq;
using ScoutFs.Soak.Guides;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Live;

/// <summary>What the manual tells an administrator to type to set up a cluster, extracted from its code blocks.
/// </summary>
/// <param name="Init">The command for the first host.</param>
/// <param name="Join">The command for the other hosts, with the word TOKEN.</param>
/// <param name="FenceScript">The example of a fence program.</param>
internal sealed record Manual(string Init, string Join, string FenceScript)
{
    private const string Page = "tutorials/three-node-cluster";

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
        string[] commands =
        [
            .. CodeBlock.ReadAll(Sources).Where(static block => block.Page == Page)
                .SelectMany(static block => block.Commands)
                .Select(static step => step.Command),
        ];
        return new Manual(Line("scoutfs cluster init "), Line("scoutfs cluster join "), Find("#!/bin/sh") + "\n");

        string Find(string start) => commands.FirstOrDefault(text => text.StartsWith(start, StringComparison.Ordinal))
            ?? throw new SoakFailure($"docs/{Page}.md has no command that starts with \"{start}\".");

        string Line(string start) => string.Join(' ', Find(start).Split("\\\n", StringSplitOptions.TrimEntries));
    }

    private string ValueOf(string option) => Init.Split(' ').SkipWhile(word => word != option).ElementAt(1);
}
