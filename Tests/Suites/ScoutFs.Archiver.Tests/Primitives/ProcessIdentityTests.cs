using System;
using System.Diagnostics;
using System.Globalization;
using NUnit.Framework;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Tests.Primitives;

internal sealed class ProcessIdentityTests
{
    [Test]
    public void Process_ThatRuns_HasNotExited() =>
        Assert.That(ProcessIdentity.Current.HasExited(Environment.ProcessId), Is.False);

    [Test]
    [Platform("Linux")]
    public void Process_ThatItsParentHasNotReaped_HasExited()
    {
        using var parent = Process.Start(
            new ProcessStartInfo("sh", ["-c", "sleep 0.2 & echo $!; exec sleep 9"]) { RedirectStandardOutput = true })!;
        int child = int.Parse(parent.StandardOutput.ReadLine()!, CultureInfo.InvariantCulture);
        Assert.That(() => ProcessIdentity.Current.HasExited(child), Is.True.After(10_000, 50));
        parent.Kill();
    }
}
