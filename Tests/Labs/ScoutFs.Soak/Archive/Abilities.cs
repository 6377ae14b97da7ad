using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;

namespace ScoutFs.Soak.Archive;

/// <summary>What programs and agent do; parts can be left out, to look behind a fault that is known.</summary>
internal sealed class Abilities
{
    private static readonly ImmutableDictionary<string, Act[]> Parts = new Dictionary<string, Act[]>
    {
        ["direct"] = [Act.ReadDirect, Act.WriteDirect],
        ["mapped"] = [Act.ReadMapped, Act.Store],
        ["stores"] = [Act.Store],
        ["unasked"] = [Act.MapUnasked],
        ["holes"] = [Act.Seek],
        ["append"] = [Act.Append],
        ["extend"] = [Act.Extend],
        ["truncate"] = [Act.Truncate],
        ["replace"] = [Act.Replace],
        ["ranges"] = [Act.CopyRange],
        ["allocate"] = [Act.Allocate],
        ["release"] = [Act.Release],
        ["behind"] = [Act.ReleaseBehind],
        ["refuse"] = [Act.DataWaitErr],
        ["move"] = [Act.MoveBlocks],
        ["audit"] = [Act.VoidCopy],
        ["kills"] = [Act.Kill],
    }.ToImmutableDictionary();

    private readonly ImmutableHashSet<Act> _missing;

    private Abilities(string without)
    {
        Without = without;
        _missing = [.. without.Split(',').Where(Parts.ContainsKey).SelectMany(part => Parts[part])];
    }

    /// <summary>What is left out, as it was given.</summary>
    public string Without { get; }

    /// <summary>Everything but some parts; null when one of them does not exist.</summary>
    public static Abilities? But(string without) =>
        without.Split(',').All(part => part is "-" || Parts.ContainsKey(part)) ? new Abilities(without) : null;

    /// <summary>The same without one more part.</summary>
    public Abilities And(string part) => new($"{Without},{part}");

    /// <summary>Whether to do it.</summary>
    public bool Has(Act act) => !_missing.Contains(act);
}
