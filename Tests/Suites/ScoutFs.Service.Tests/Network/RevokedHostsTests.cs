using NUnit.Framework;
using ScoutFs.Cluster.Runtime.Security;

namespace ScoutFs.Service.Tests.Network;

internal sealed class RevokedHostsTests
{
    [TestCase("node1.example.org", "NODE1", ExpectedResult = true)]
    [TestCase("archive-server-03", "ARCHIVE-SERVER-", ExpectedResult = true)]
    [TestCase("archive-server10", "archive-server1", ExpectedResult = false)]
    [TestCase("node1", "node10", ExpectedResult = false)]
    public bool Contains_TheNameInACertificate_MatchesOnlyItsHost(string revoked, string name) =>
        new RevokedHosts([revoked]).Contains(name);
}
