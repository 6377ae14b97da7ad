using System;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Cluster.FileLocks;
using ScoutFs.Service.Clusters;

namespace ScoutFs.Service.Tests;

internal sealed class FileLockStatusTests
{
    [Test]
    public void NameOf_EveryWait_KeepsItsPublishedValue() => Assert.That(
        Enum.GetValues<FileLockWait>().Select(FileLockStatus.NameOf),
        Is.EqualTo(["", "holder", "recall", "recovery", "leader"]));
}
