using System.Linq;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Security;

namespace ScoutFs.Driver.Tests.WinFsp;

internal sealed class IdMapTests
{
    private const string Domain = "S-1-5-21-10-20-30";

    private readonly IdMap _ids = new([new IdMapEntry("S-1-5-21-7-7-7-1001", 5000, false)], Domain);

    [TestCase(0U, "S-1-5-18")]
    [TestCase(544U, "S-1-22-1-544")]
    [TestCase(1000U, "S-1-22-1-1000")]
    [TestCase(0x100000U + 1104, "S-1-5-21-10-20-30-1104")]
    [TestCase(5000U, "S-1-5-21-7-7-7-1001")]
    [TestCase(1001U, "S-1-22-1-1001")]
    [TestCase(18U, "S-1-22-1-18", Description = "18 is the system, which is 0")]
    public void User_OfTheVolume_HasAnIdentifierAndComesBack(uint uid, string text)
    {
        byte[] sid = _ids.SidOfUser(uid);
        Assert.That(Sid.ToText(sid), Is.EqualTo(text));
        Assert.That(_ids.UserOf(sid), Is.EqualTo(uid));
    }

    [TestCase(0U, "S-1-22-2-0")]
    [TestCase(544U, "S-1-5-32-544")]
    [TestCase(0x100000U + 513, "S-1-5-21-10-20-30-513")]
    [TestCase(5000U, "S-1-22-2-5000", Description = "the table has the user alone")]
    public void Group_OfTheVolume_HasAnIdentifierAndComesBack(uint gid, string text)
    {
        byte[] sid = _ids.SidOfGroup(gid);
        Assert.That(Sid.ToText(sid), Is.EqualTo(text));
        Assert.That(_ids.GroupOf(sid), Is.EqualTo(gid));
    }

    [Test]
    public void Id_WhateverItIs_ComesBack()
    {
        for (uint id = 0; id < 0x120000; id += id < 0x3000 ? 1U : 97)
        {
            Assert.That(_ids.UserOf(_ids.SidOfUser(id)), Is.EqualTo(id));
            Assert.That(_ids.GroupOf(_ids.SidOfGroup(id)), Is.EqualTo(id));
        }
    }

    [Test]
    public void Id_BelowTheDomain_IsNoWindowsAccount()
    {
        var ids = new IdMap([], Domain);
        var all = Enumerable.Range(0, 0x100000);
        Assert.That(all.Where(id => Sid.AuthorityOf(ids.SidOfUser((uint)id)) != 22), Is.EqualTo([0]));
        Assert.That(all.Where(id => Sid.AuthorityOf(ids.SidOfGroup((uint)id)) != 22), Is.EqualTo([544]));
    }

    [TestCase("S-1-5-1000", ExpectedResult = 1000U)]
    [TestCase("S-1-5-1-904", ExpectedResult = 5000U)]
    [TestCase("S-1-5-32-544", ExpectedResult = 544U)]
    public uint? Sid_ThatAnEarlierReleaseStored_KeepsItsId(string sid) => _ids.UserOf(Sid.Parse(sid));

    [Test]
    public void Identifier_OfAnotherMachine_HasNoId()
    {
        Assert.That(Sid.TryParse("S-1-5-21-1-2-3-500", out byte[] sid), Is.True);
        Assert.That(_ids.UserOf(sid), Is.Null);
        Assert.That(() => new IdMap([], "S-1-x"), Throws.ArgumentException.With.Message.Contains("S-1-x"));
    }
}
