using System;

namespace ScoutFs.Testing.Sizes;

/// <summary>How much the tests do: a sample by default, all seeds and full counts in <c>.ci/run --all</c>, and counts
/// that take hours in <c>soak suites</c>.</summary>
public static class TestSize
{
    /// <summary>The environment variable that selects the size with the value "full" or "soak".</summary>
    public const string Variable = "SCOUTFS_TEST_SIZE";

    private static readonly string? Name = Environment.GetEnvironmentVariable(Variable);

    public static bool IsFull => Name is "full" or "soak";

    /// <summary>Chooses a count of files, operations or seeds.</summary>
    public static int Of(int usual, int full) => IsFull ? full : usual;

    /// <summary>Chooses a count whose largest value takes too long for a nightly run.</summary>
    public static int Of(int usual, int full, int soak) => Name == "soak" ? soak : Of(usual, full);
}
