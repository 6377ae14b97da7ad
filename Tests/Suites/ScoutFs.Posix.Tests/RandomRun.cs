using System;
using System.Globalization;

namespace ScoutFs.Posix.Tests;

/// <summary>
/// Seed and length of a random test. SCOUTFS_SEED repeats a seed that a failure has named, or tries another;
/// SCOUTFS_OPERATIONS makes the test longer or shorter.
/// </summary>
/// <param name="Seed">What all random numbers follow from.</param>
/// <param name="Operations">Number of operations.</param>
public sealed record RandomRun(int Seed, int Operations)
{
    /// <summary>The run that a test makes, unless the environment asks for another.</summary>
    public static RandomRun Of(int seed, int operations = 1)
        => new(Variable("SCOUTFS_SEED") ?? seed, Variable("SCOUTFS_OPERATIONS") ?? operations);

    /// <summary>Random numbers, from the start; each part of a test has its own.</summary>
    public Random Draw(int part = 0) => new(unchecked(Seed * 1000 + part));

    public override string ToString() => $"SCOUTFS_SEED={Seed} SCOUTFS_OPERATIONS={Operations}";

    private static int? Variable(string name)
        => int.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out int value)
            ? value : null;
}
