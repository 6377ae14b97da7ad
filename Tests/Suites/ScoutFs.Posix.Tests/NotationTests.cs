using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;

namespace ScoutFs.Posix.Tests;

/// <summary>How these tests write modes and lists down. They run where nothing is mounted, too.</summary>
public sealed class NotationTests
{
    [TestCase(0, 0u)]
    [TestCase(644, 0x1a4u)]
    [TestCase(1777, 0x3ffu)]
    [TestCase(7777, 0xfffu)]
    public void Octal_Digits_AreThoseOfChmod(int digits, uint bits)
    {
        Assert.That(Octal.Bits(digits), Is.EqualTo(bits));
        Assert.That(Octal.Digits(bits | 0x8000), Is.EqualTo(digits));
    }

    [Test]
    public void Acl_OfThreeEntries_IsAHeadAndEightBytesEach()
        => Assert.That(Acl.Bytes("u::rwx g:7:r-x o::---"), Is.EqualTo(new byte[]
        {
            2, 0, 0, 0, 1, 0, 7, 0, 255, 255, 255, 255, 8, 0, 5, 0, 7, 0, 0, 0, 32, 0, 0, 0, 255, 255, 255, 255,
        }));

    [Test]
    public void RandomRun_OfTheSameSeed_IsTheSame()
    {
        int first = new RandomRun(5, 1).Draw().Next();
        Assert.That(new RandomRun(5, 9).Draw().Next(), Is.EqualTo(first));
        Assert.That(new RandomRun(6, 1).Draw().Next(), Is.Not.EqualTo(first));
    }
}
