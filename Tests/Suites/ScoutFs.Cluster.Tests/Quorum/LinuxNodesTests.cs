using System.Text;
using NUnit.Framework;
using ScoutFs.Cluster.Quorum;

namespace ScoutFs.Cluster.Tests.Quorum;

internal sealed class LinuxNodesTests
{
    [TestCase("", true, "refuse")]
    [TestCase("refuse\n", true, "refuse")]
    [TestCase("allow 10.0.0.5 10.0.0.4", true, "allow 10.0.0.4 10.0.0.5")]
    [TestCase("allow 10.0.0.5,10.0.0.5\0", true, "allow 10.0.0.5")]
    [TestCase("allow", false, "refuse")]
    [TestCase("allow all", false, "refuse")]
    [TestCase("allow 10.0.0.4 10.0.0", false, "refuse")]
    [TestCase("allow 0.0.0.0", false, "refuse")]
    [TestCase("refuse 10.0.0.4", false, "refuse")]
    [TestCase("10.0.0.4", false, "refuse")]
    public void TryParse_Value_AllowsWhomItNamesAlone(string value, bool isGood, string expected)
    {
        Assert.That(LinuxNodes.TryParse(Encoding.ASCII.GetBytes(value), out var nodes), Is.EqualTo(isGood));
        Assert.That(nodes.ToString(), Is.EqualTo(expected));
    }
}
