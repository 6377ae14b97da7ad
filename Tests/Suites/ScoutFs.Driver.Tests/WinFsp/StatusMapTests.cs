using System;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.WinFsp;

internal sealed class StatusMapTests
{
    [Test]
    public void Error_OfTheEngine_HasAStatusOfItsOwn()
    {
        foreach (var error in Enum.GetValues<FsError>())
        {
            var status = StatusMap.Of(error);
            Assert.That(status, Is.Not.EqualTo(NtStatus.UnexpectedIoError), error.ToString());
            Assert.That((int)status < 0, Is.EqualTo(error != FsError.None), error.ToString());
        }
    }

    [TestCase(FsError.NotFound, 0xc0000034)]
    [TestCase(FsError.Exists, 0xc0000035)]
    [TestCase(FsError.NotEmpty, 0xc0000101)]
    [TestCase(FsError.NoSpace, 0xc000007f)]
    [TestCase(FsError.QuotaExceeded, 0xc0000802)]
    [TestCase(FsError.Isolated, 0xc000026e)]
    [TestCase(FsError.Offline, 0xc0000267)]
    [TestCase(FsError.AgentError + 5, 0xc0000267)]
    [TestCase(FsError.AgentError + 28, 0xc000007f)]
    [TestCase(FsError.AgentError + 4095, 0xc0000267)]
    public void Error_ThatProgramsKnow_HasTheNumberOfWindows(FsError error, uint status) =>
        Assert.That((uint)StatusMap.Of(error), Is.EqualTo(status));
}
