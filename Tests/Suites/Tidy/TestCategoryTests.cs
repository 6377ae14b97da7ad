using System;
using System.Linq;
using NUnit.Framework;

namespace ScoutFs.Tidy;

/// <summary>The runner and CI select a category only in some suites. Elsewhere its tests would never run.</summary>
public sealed class TestCategoryTests
{
    [TestCase("RealTime", "Integration.Tests Posix.Tests PowerShell.Tests Service.Tests")]
    [TestCase(
        "Large",
        "Archiver.Tests Cluster.Tests Driver.Tests Engine.Tests Integration.Tests PowerShell.Tests "
        + "Service.Tests Simulation Volume.Tests")]
    public void Category_Repository_IsUsedOnlyWhereItRuns(string category, string suites)
    {
        var users = SourceTree.CSharp
            .Where(file => file.Text.Contains($"TestCategories.{category}", StringComparison.Ordinal))
            .ToList();
        Assert.That(users, Is.Not.Empty);
        Report.None(
            from file in users
            where !suites.Split(' ').Any(suite => file.IsBelow($"Tests/Suites/ScoutFs.{suite}/"))
            select file.At(0, $"{category} tests run only in {suites}; see Tests/Runner/Suite.cs and .ci/run"));
    }
}
