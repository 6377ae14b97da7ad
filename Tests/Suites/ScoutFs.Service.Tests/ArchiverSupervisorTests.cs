using System;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Service.Supervision;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Testing.Time;

namespace ScoutFs.Service.Tests;

[Platform("Linux", Reason = "The archiver is a shell script here.")]
[SupportedOSPlatform("linux")]
[CancelAfter(60_000)]
public sealed class ArchiverSupervisorTests
{
    [Test]
    public async Task Run_ArchiverFailsOnce_IsRestartedAndLogged(CancellationToken cancellationToken)
    {
        var folder = Directory.CreateTempSubdirectory("scoutfs-");
        try
        {
            string program = Path.Combine(folder.FullName, "archiver");
            await File.WriteAllTextAsync(
                program,
                "#!/bin/sh\nmkdir \"$0.ran\" 2>/dev/null && { echo No store. >&2; exit 1; }\n"
                + "echo \"<4>Asked: $SCOUTFS_LOG_PRIORITIES\"\necho \"$@\"\nexec cat\n",
                cancellationToken);
            File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
            var log = new ListLog();
            using var stop = new CancellationTokenSource();
            var time = new SteppedTime();
            var running = new ArchiverSupervisor(program, "/a.json", time, log).RunAsync(stop.Token);
            await time.ExpireAsync(TimeSpan.FromSeconds(5), cancellationToken);
            while (!log.Lines.Any(static line => line.Contains("run --config /a.json --until-eof")))
                await Task.Delay(5, cancellationToken);
            await stop.CancelAsync();
            await running.WaitAsync(cancellationToken);
            Assert.That(log.Lines, Has.Exactly(1).Contains("It exited with status 1. No store."));
            Assert.That(log.Lines, Has.Exactly(1).EndsWith("Warning: scoutfs-archiver: Asked: 1"));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
