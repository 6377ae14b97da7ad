using System;
using System.Collections.Immutable;
using System.Linq;
using ScoutFs.Driver.Fuse.Callers;

namespace ScoutFs.Driver.Fuse.Operations;

/// <summary>Who brings contents from the archive by using files. Others get an error at once.</summary>
/// <param name="IsOn">Programs do at all.</param>
/// <param name="Never">Names of programs that do not.</param>
public sealed record RecallRules(bool IsOn, ImmutableArray<string> Never)
{
    // As much of a program's name as Linux keeps.
    private const int NameBytes = 15;

    /// <summary>Everybody does.</summary>
    public static RecallRules Open { get; } = new(true, []);

    /// <summary>Nobody needs to be asked for his name.</summary>
    public bool IsForAll => IsOn && Never.IsEmpty;

    /// <summary>Whether the program behind a request may.</summary>
    /// <param name="thread">Id of its thread.</param>
    public bool Allows(uint thread)
    {
        if (!IsOn || Never.IsEmpty)
            return IsOn;
        return CallerProcessName.Find((int)thread) is not { } caller || !Never.Any(name => IsSame(name, caller.Program));
    }

    private static bool IsSame(string name, string program) => program.Length < NameBytes
        ? name == program
        : name.StartsWith(program, StringComparison.Ordinal);
}
