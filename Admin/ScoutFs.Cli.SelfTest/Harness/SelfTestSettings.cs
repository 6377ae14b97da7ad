using System;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>The command line of one run.</summary>
/// <param name="Directory">Where the scratch directory is created.</param>
/// <param name="SecondDirectory">The same directory through a second mount, or null.</param>
/// <param name="Timeout">Time limit of each check, of the setup and of the cleanup.</param>
/// <param name="Seed">Seed of all random data and operations.</param>
/// <param name="AllowsDiskFull">Checks may request more space than the volume has.</param>
/// <param name="AllowsDisruption">Checks may block the drive, and imitate a program of Windows.</param>
internal sealed record SelfTestSettings(
    string Directory,
    string? SecondDirectory,
    TimeSpan Timeout,
    ulong Seed,
    bool AllowsDiskFull,
    bool AllowsDisruption = false);
