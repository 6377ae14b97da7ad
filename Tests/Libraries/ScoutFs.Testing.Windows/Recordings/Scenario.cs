using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;

namespace ScoutFs.Testing.Windows.Recordings;

/// <summary>One recorded scenario: what was done to a volume, and all that happened.</summary>
/// <param name="Group">Name of the file it stands in.</param>
internal sealed record Scenario(string Group, string Name, ImmutableHashSet<string> Tags, ImmutableArray<string> Lines)
{
    /// <summary>Reads the scenarios of a file.</summary>
    public static IEnumerable<Scenario> Parse(string group, string text)
    {
        foreach (string block in text.Split("### ", StringSplitOptions.RemoveEmptyEntries))
        {
            string[] lines = block.TrimEnd('\n').Split('\n');
            // The second line has the tags, the third says in words what is done.
            yield return new Scenario(group, lines[0], [.. lines[1].Split(' ').Skip(1)], [.. lines[3..]]);
        }
    }
}
