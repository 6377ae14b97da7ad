using NUnit.Framework;

namespace ScoutFs.Posix.Tests;

/// <summary>The tests on a mount are not listed if nothing can be mounted. This one reports that as a skip.</summary>
public sealed class PrerequisiteTests
{
    [Test]
    public void Mount_OnThisHost_IsAvailable()
    {
        if (!TestMount.IsThere)
            Assert.Ignore("The POSIX tests need root and /dev/fuse.");
        Assert.That(TestMount.Traits.Type, Is.Not.Empty, "SCOUTFS_TEST_DIR does not name a directory.");
    }
}
