using NUnit.Framework;
using ScoutFs.Driver.Fuse.Protocol;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>What the kernel is asked for where the system limits how long requests may take.</summary>
internal sealed class RequestDeadlineTests
{
    [TestCase(0, 0, 0, 0, 0, Description = "no limit anywhere")]
    [TestCase(0, 60, 0, 65535, 65535, Description = "a default gives way")]
    [TestCase(0, 60, 600, 65535, 600, Description = "a maximum does not")]
    [TestCase(0, 0, 5, 65535, 15, Description = "the kernel raises it to how often it looks")]
    [TestCase(30, 60, 0, 30, 30, Description = "the mount's own")]
    [TestCase(30, 0, 20, 30, 20, Description = "the mount's own, and a maximum")]
    public void Choose_ByTheSystemsLimits_AsksForTheLongestTime(
        int wanted, int byDefault, int most, int asked, int limit)
    {
        var deadline = new RequestDeadline();
        Assert.That(
            deadline.Choose(wanted, name => name == "max_request_timeout" ? most : byDefault), Is.EqualTo(asked));
        Assert.That(deadline.LimitSec, Is.EqualTo(limit));
    }
}
