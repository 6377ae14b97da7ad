using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Security;

namespace ScoutFs.Driver.Tests.WinFsp;

internal sealed class IdSourceTests
{
    private const string Own = "S-1-5-21-1-2-3";
    private const string Other = "S-1-5-21-7-8-9";

    [TestCase("rid:10000-999999", Own + "-1104", ExpectedResult = 11_104U)]
    [TestCase("rid:10000-999999", Own + "-989999", ExpectedResult = 999_999U)]
    [TestCase("rid:10000-999999", Own + "-990000", ExpectedResult = null)]
    [TestCase("rid:10000-999999", Own + "-55534", ExpectedResult = null, Description = "it would be nobody")]
    [TestCase("rid:10000-999999", Other + "-1104", ExpectedResult = null)]
    [TestCase($"rid:10000-19999,{Other}=20000-29999", Other + "-1104", ExpectedResult = 21_104U)]
    [TestCase($"rid:10000-19999,{Own}=20000-29999", Own + "-1104", ExpectedResult = 21_104U)]
    [TestCase("sssd", Own + "-1104", ExpectedResult = 686_201_104U)]
    [TestCase("sssd", Own + "-200000", ExpectedResult = 832_600_000U)]
    [TestCase("sssd", Other + "-1104", ExpectedResult = null)]
    [TestCase("sssd:" + Other, Other + "-1104", ExpectedResult = 383_801_104U)]
    public uint? Account_OfADomain_HasAnIdThatLeadsBackToIt(string text, string sid)
    {
        Assert.That(IdSource.TryParse(text, out var source, out string fault), Is.True, fault);
        var map = new IdMap([], Own, source);
        uint? id = map.UserOf(Sid.Parse(sid));
        Assert.That(Sid.ToText(map.SidOfUser(id ?? IdMap.Nobody)), Is.EqualTo(id is null ? "S-1-22-1-65534" : sid));
        return id;
    }

    [TestCase("", "is not an ID source")]
    [TestCase("rid", "is not an ID source")]
    [TestCase("rid:0-99999", "from 1000 up")]
    [TestCase("rid:2000-1999", "is not a range")]
    [TestCase("rid:2000-4294967295", "is not a range")]
    [TestCase($"rid:2000-3000,{Other}=3000-4000", "overlaps")]
    [TestCase("rid:2000-2999,3000-4000", "repeats a domain")]
    [TestCase("rid:S-1-5-32=2000-2999", "is not the SID of a domain")]
    [TestCase($"sssd:{Own}-513", "is not the SID of a domain")]
    [TestCase("sssd:", "is not the SID of a domain")]
    public void Text_Invalid_IsRefusedWithItsReason(string text, string reason)
    {
        Assert.That(IdSource.TryParse(text, out _, out string fault), Is.False);
        Assert.That(fault, Does.Contain(reason));
    }
}
