using System;

namespace ScoutFs.Testing.Sizes;

/// <summary>How much the tests do: a sample by default, and all seeds and full counts in <c>soak suites</c>.</summary>
public static class TestSize
{
    /// <summary>The environment variable that selects the full size with the value "full".</summary>
    public const string Variable = "SCOUTFS_TEST_SIZE";

    public static bool IsFull { get; } = Environment.GetEnvironmentVariable(Variable) == "full";

    /// <summary>Chooses a count of files, operations or seeds.</summary>
    public static int Of(int usual, int full) => IsFull ? full : usual;
}
