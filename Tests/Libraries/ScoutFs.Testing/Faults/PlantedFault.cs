using System;

namespace ScoutFs.Testing.Faults;

/// <summary>A known bug of clustered filesystems, expressed as a change to these sources.</summary>
/// <param name="Id">The name that selects it on the command line.</param>
/// <param name="What">What goes wrong.</param>
/// <param name="Tests">Classes of <c>ScoutFs.Cluster.Tests</c> that detect it, separated by "|"; or
/// <see cref="PlantedFaults.ArchiverSimulation"/>.</param>
/// <param name="Changes">The source changes that plant it.</param>
internal sealed record PlantedFault(string Id, string What, string Tests, params SourceChange[] Changes);

/// <summary>A change of one source.</summary>
/// <param name="File">Path from the root of the sources.</param>
/// <param name="Find">Text that the file has once.</param>
/// <param name="Replace">What comes in its place; <c>PLANTED</c> in it is true where the fault is wanted.</param>
internal sealed record SourceChange(string File, string Find, string Replace)
{
    /// <summary>Changes a source.</summary>
    /// <param name="source">The source, lines with "\n" between them.</param>
    /// <param name="condition">What stands for <c>PLANTED</c>.</param>
    /// <returns>Null when the text is not there, or more than once.</returns>
    public string? Apply(string source, string condition)
    {
        int at = source.IndexOf(Find, StringComparison.Ordinal);
        return at < 0 || source.IndexOf(Find, at + 1, StringComparison.Ordinal) >= 0
            ? null
            : string.Concat(
                source.AsSpan(0, at),
                Replace.Replace("PLANTED", condition, StringComparison.Ordinal),
                source.AsSpan(at + Find.Length));
    }
}
