using System;
using System.Globalization;
using NUnit.Framework;
using ScoutFs.Driver.Tests.WinFsp.Programs;
using ScoutFs.Testing.Windows.Model;

namespace ScoutFs.Driver.Tests.WinFsp.Model;

/// <summary>Random calls have the answers that they have on Windows.</summary>
internal sealed class NtfsModelTests : DriveFixture
{
    private const int CallCount = 1500;

    [Test]
    public void Drive_RandomCalls_IsAsTheModel([Range(1, 8)] int number)
    {
        // SCOUTFS_SEED runs one seed again.
        string? seed = Environment.GetEnvironmentVariable("SCOUTFS_SEED");
        new NtfsMachine(
            Kernel, seed is null ? (ulong)number : ulong.Parse(seed, CultureInfo.InvariantCulture)).Run(CallCount);
    }
}
