using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Service.Windows;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Service.Tests.Accounts;

/// <summary>Compares the ID sources with a Samba domain controller, winbind and SSSD.</summary>
[Category(TestCategories.Large)]
[Platform("Linux", Reason = "Needs Samba.")]
internal sealed class DomainTests
{
    private static readonly string? Folder = Environment.GetEnvironmentVariable("SCOUTFS_TEST_DOMAIN");

    [SetUp]
    public void RequireDomain()
    {
        if (Folder is null)
            Assert.Ignore("There is no test domain. Run: bash .ci/run domain-tests");
    }

    [Test]
    public async Task Directory_OfMoreThanAPage_IsReadByAComputerAccountAsync()
    {
        var ids = await DomainDirectory.ReadAsync("dc.scoutfs.test", default);
        Assert.That(ids.Count, Is.GreaterThan(1000));
        Assert.That(ids.Entries, Is.EqualTo(Read("directory.txt")));
    }

    [Test]
    public async Task Directory_OnAHostWithoutAServer_FailsWithAdviceAsync()
    {
        var failure = await Assert.ThrowsAsync<WinFspException>(
            static () => DomainDirectory.ReadAsync("member.scoutfs.test", default));
        Assert.That(failure!.Message, Does.Contain("Make a domain controller reachable"));
    }

    [Test]
    public void Rid_InsideAndBeyondTheRange_AgreesWithWinbind()
    {
        var (accounts, winbind) = (Read("directory.txt"), Read("rid.txt").ToDictionary(static one => one.Sid));
        Assert.That(winbind, Has.Count.EqualTo(1000));
        var map = MapOf("rid:10000-12999", accounts[0].Sid[..accounts[0].Sid.LastIndexOf('-')]);
        foreach (var account in accounts)
            Compare(map, account.Sid, winbind.TryGetValue(account.Sid, out var mapped) ? mapped.Id : null);
    }

    [Test]
    public void Sssd_OfRandomDomains_AgreesWithItsLibrary()
    {
        var random = new Random(1);
        foreach (string domain in Domains(random, 3000))
        {
            using var sssd = new SssdLibrary([domain]);
            var map = MapOf("sssd", domain);

            // If two slices of a domain collide, SSSD's result depends on the order of its lookups.
            var rids = Enumerable.Range(0, 11).Select(slice => (slice * 200_000) + random.Next(200_000));
            foreach (int rid in rids.Concat([0, 513, 199_999, 200_000, 2_199_999]))
                Compare(map, $"{domain}-{rid}", sssd.IdOf($"{domain}-{rid}"));
        }
    }

    [Test]
    public void Sssd_OfDomainsThatHashToOneSlice_AgreesWithItsLibrary()
    {
        string[] domains = [.. Domains(new Random(2), 500)];
        Assert.That(domains.Select(one => MapOf("sssd", one).UserOf(Sid.Parse(one + "-500"))), Is.Not.Unique);
        using var sssd = new SssdLibrary(domains);
        var map = MapOf("sssd:" + string.Join(',', domains), null);
        foreach (string domain in domains)
            Compare(map, domain + "-1104", sssd.IdOf(domain + "-1104"));
    }

    private static IEnumerable<string> Domains(Random random, int count) => Enumerable.Range(0, count).Select(
        _ => $"S-1-5-21-{random.NextInt64(1L << 32)}-{random.Next()}-{random.Next() >> random.Next(31)}");

    private static void Compare(IdMap map, string text, uint? expected)
    {
        byte[] sid = Sid.Parse(text);
        Assert.That((map.UserOf(sid), map.GroupOf(sid)), Is.EqualTo((expected, expected)), text);
        if (expected is { } id)
            Assert.That((Sid.ToText(map.SidOfUser(id)), Sid.ToText(map.SidOfGroup(id))), Is.EqualTo((text, text)));
    }

    private static IdMap MapOf(string text, string? domain) => IdSource.TryParse(text, out var source, out string fault)
        ? new IdMap([], domain, source)
        : throw new ArgumentException(fault, nameof(text));

    private static IdMapEntry[] Read(string name) =>
        IdList.TryParse(File.ReadAllText(Path.Combine(Folder!, name)), out var entries, out string fault)
            ? [.. entries]
            : throw new IOException(fault);
}
