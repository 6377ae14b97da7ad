using System;

namespace ScoutFs.Soak.Archiver.Property;

/// <summary>Runtime settings for tests that start many .NET programs, whose CPU time is mostly JIT compilation.
/// </summary>
internal static class ShortLivedPrograms
{
    /// <summary>Makes all programs that this process starts from now on compile less.</summary>
    public static void ReduceCompilation()
    {
        Environment.SetEnvironmentVariable("DOTNET_TieredPGO", "0");
        Environment.SetEnvironmentVariable("DOTNET_EnableWriteXorExecute", "0");
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", "800");
    }
}
