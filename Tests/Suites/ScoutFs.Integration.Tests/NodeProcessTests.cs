using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Platform.Processes;

namespace ScoutFs.Integration.Tests;

/// <summary>What the parent of a daemon learns about its crash.</summary>
[Platform("Linux")]
internal sealed class NodeProcessTests
{
    // The output is late, as when the thread that reads it is not scheduled.
    [Test]
    public async Task LastWords_ThatArriveLongAfterTheExit_AreReturned()
    {
        const string script = "(exec >&-; sleep 1.2; echo no memory >&2) & exit 3";
        using var process = NodeProcess.Start("/bin/sh", ["-c", script], isBound: true);

        Assert.That(await process.WaitForExitAsync(CancellationToken.None), Is.EqualTo(3));
        Assert.That(await process.GetLastWordsAsync(), Is.EqualTo("no memory"));
    }
}
