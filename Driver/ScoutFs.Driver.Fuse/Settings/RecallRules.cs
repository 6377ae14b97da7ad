using System;
using System.Collections.Immutable;
using System.Linq;
using ScoutFs.Driver.Fuse.Primitives;

namespace ScoutFs.Driver.Fuse.Settings;

/// <summary>Which processes trigger a recall when they access an offline file. The others fail immediately.</summary>
/// <param name="IsOn">Recalls on access are enabled.</param>
/// <param name="Never">Names of programs that never trigger one.</param>
public sealed record RecallRules(bool IsOn, ImmutableArray<string> Never)
{
    // Linux truncates a process name (comm) to this length.
    private const int NameBytes = 15;

    /// <summary>Every process may trigger a recall.</summary>
    public static RecallRules Open { get; } = new(true, []);

    /// <summary>True if no process name needs to be looked up, because all are allowed.</summary>
    public bool IsForAll => IsOn && Never.IsEmpty;

    /// <summary>Whether the process behind a request may trigger a recall.</summary>
    /// <param name="thread">Its thread ID.</param>
    public bool Allows(uint thread)
    {
        if (!IsOn || Never.IsEmpty)
            return IsOn;
        return CallerProcessName.Find((int)thread) is not { } caller
            || !Never.Any(name => IsSame(name, caller.Program));
    }

    private static bool IsSame(string name, string program) => program.Length < NameBytes
        ? name == program
        : name.StartsWith(program, StringComparison.Ordinal);
}
