using System.ComponentModel;
using NUnit.Framework;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Service.Tests.Hosts;

public sealed class WindowsDaemonTests
{
    private const uint BreakawayFromJob = 0x01000000;

    // As documented for job objects: without JOB_OBJECT_LIMIT_BREAKAWAY_OK the flag fails with ERROR_ACCESS_DENIED.
    [TestCase(true)]
    [TestCase(false)]
    public void CreateOutsideJob_CallerInAJob_LeavesItIfAllowed(bool allowsBreakaway)
    {
        bool? diesWithJob = null;
        bool isInJob = WindowsDaemon.CreateOutsideJob(flags =>
        {
            if ((flags & BreakawayFromJob) != 0 && !allowsBreakaway)
                return 5;
            diesWithJob = (flags & BreakawayFromJob) == 0;
            return 0;
        });
        Assert.That((diesWithJob, isInJob), Is.EqualTo(((bool?)!allowsBreakaway, !allowsBreakaway)));
    }

    [Test]
    public void CreateOutsideJob_MissingProgram_Throws() =>
        Assert.That(() => WindowsDaemon.CreateOutsideJob(static _ => 2), Throws.TypeOf<Win32Exception>());

    [TestCase(@"\\.\PhysicalDrive1", @"""\\.\PhysicalDrive1""")]
    [TestCase(@"C:\a b\", @"""C:\a b\\""")]
    [TestCase(@"a\""b", @"""a\\\""b""")]
    [TestCase("", @"""""")]
    public void CommandLineOf_Word_FollowsTheRulesOfCommandLineToArgv(string word, string expected) =>
        Assert.That(WindowsDaemon.CommandLineOf([word]), Is.EqualTo(expected));
}
