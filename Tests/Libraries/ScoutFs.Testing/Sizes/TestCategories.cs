namespace ScoutFs.Testing.Sizes;

/// <summary>The NUnit categories that Tests/Runner schedules differently.</summary>
public static class TestCategories
{
    /// <summary>The test needs a large volume or a long simulation. It runs only at full size.</summary>
    public const string Large = "Large";

    /// <summary>The test depends on real timeouts. It runs after all others, alone.</summary>
    public const string RealTime = "RealTime";
}
