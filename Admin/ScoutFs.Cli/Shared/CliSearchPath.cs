using System;

namespace ScoutFs.Cli.Shared;

/// <summary>The PATH used to find system programs.</summary>
internal static class CliSearchPath
{
    private const string Variable = "PATH";
    private const string Usual = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /// <summary>Sets a default PATH if there is none, as when mount(8) or umount(8) starts a helper.</summary>
    public static void Complete()
    {
        if (OperatingSystem.IsLinux() && string.IsNullOrEmpty(Environment.GetEnvironmentVariable(Variable)))
            Environment.SetEnvironmentVariable(Variable, Usual);
    }
}
