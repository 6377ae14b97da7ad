using System;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;

namespace ScoutFs.PowerShell.Tests;

/// <summary>Cmdlets for volumes that several nodes have.</summary>
[Platform("Linux")]
internal sealed class ClusterTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private Shell _shell = null!;
    private TestCluster _cluster = null!;

    [OneTimeSetUp]
    public async Task MountAsync()
    {
        TestVolume.RequireFuse();
        _shell = new Shell();
        _cluster = await TestCluster.CreateAsync(_shell, nodes: 3);

        // Others may test on this machine.
        _ = _shell.Run(
            "$leading = { Get-ScoutFsNode | Where-Object IsLeading | Where-Object MountPoint -in $mounts }");
    }

    [OneTimeTearDown]
    public async Task LeaveAsync()
    {
        if (_cluster is not null)
            await _cluster.DisposeAsync();
        _shell?.Dispose();
    }

    [Test]
    public void MoveLeader_OfThree_LeavesProgramsAtWork()
    {
        dynamic[] sessions = [.. _shell.Run("Get-ScoutFsSession -Volume $mount0")];
        Assert.That(sessions.Select(session => (string)session.Address), Is.All.EqualTo("127.0.0.1"));
        Assert.That(sessions.Count(session => session.IsLeading), Is.EqualTo(1));
        Assert.That(sessions.Count(session => session.IsVoter), Is.EqualTo(3));
        Assert.That(sessions.Count(session => session.IsOwn), Is.EqualTo(1));
        dynamic first = _shell.Run("& $leading").Single();
        int slot = Array.IndexOf(_cluster.MountPoints, (string)first.MountPoint);
        int next = (slot + 2) % 3;
        _shell.Set("leader", first);

        // A program that goes on writing on a node that does not lead.
        string file = Path.Combine(_cluster.MountPoints[(slot + 1) % 3], "log");
        File.WriteAllText(file, "before\n");
        _ = _shell.Run($"$leader | Move-ScoutFsLeader -To {next} -WhatIf");
        Assert.That(_shell.Run("(& $leading).Term").Single().BaseObject,
            Is.EqualTo(first.Term));
        dynamic leader = _shell.Run($"$leader | Move-ScoutFsLeader -To {next} -Confirm:$false").Single();
        Assert.That(leader.Slot, Is.EqualTo(next));
        Assert.That(leader.Term, Is.GreaterThan(first.Term));
        Assert.That(_shell.Warnings, Is.Empty);
        File.AppendAllText(file, "after\n");
        Assert.That(File.ReadAllText(Path.Combine(_cluster.MountPoints[next], "log")), Is.EqualTo("before\nafter\n"));
        Assert.That(
            _shell.Run("(& $leading).MountPoint").Single().BaseObject,
            Is.EqualTo(_cluster.MountPoints[next]));
        Assert.That(
            _shell.Run("(Get-ScoutFsVolume $mounts).State").Select(static state => state.ToString()),
            Is.All.EqualTo("Mounted"),
            "nobody was cut off");

        var failure = _shell.RunFailing("$leader | Move-ScoutFsLeader -Confirm:$false");
        Assert.That(failure.FullyQualifiedErrorId, Does.StartWith("ScoutFs.NotPossible,"));
        Assert.That(failure.Exception.Message, Does.Contain($"quorum slot {next}"));
        failure = _shell.RunFailing($"Move-ScoutFsLeader -Volume $mount{next} -To 9 -Confirm:$false");
        Assert.That(failure.Exception.Message, Does.Contain("no quorum slot 9"));
    }

    // Last, because it unmounts the cluster.
    [Test]
    [DependsOnTest(nameof(TestCluster_OfMountedNodes_FindsThemWell), AllowFailure = true)]
    public async Task Dismount_ThatWaits_SaysSoMeanwhile()
    {
        using var own = new Shell();
        _ = _shell.Run("Dismount-ScoutFsVolume $mount0");

        // Two are left, and the last one needs the vote of the other to leave.
        using var shell = own.Start($"Dismount-ScoutFsVolume '{_cluster.MountPoints[1]}'");
        var warned = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        shell.Streams.Warning.DataAdded += (_, added) =>
            warned.TrySetResult(shell.Streams.Warning[added.Index].Message);
        var leaving = shell.InvokeAsync();
        Assert.That(await warned.Task.WaitAsync(WaitTimeout), Does.Contain("is being unmounted"));
        Assert.That(leaving.IsCompleted, Is.False);
        _ = _shell.Run("Dismount-ScoutFsVolume $mount2");
        _ = await leaving.WaitAsync(WaitTimeout);
        Assert.That(shell.Streams.Error, Is.Empty);
    }

    [Test]
    [DependsOnTest(nameof(MoveLeader_OfThree_LeavesProgramsAtWork), AllowFailure = true)]
    public void TestCluster_OfMountedNodes_FindsThemWell()
    {
        string report = Path.Combine(_cluster.Folder, "report.html");
        dynamic[] findings = [.. _shell.Run($"Test-ScoutFsCluster $meta $data -ReportPath '{report}'")];
        Assert.That(findings.Select(finding => (string)finding.Verdict), Is.All.EqualTo("Good"));
        Assert.That(findings.Count(finding => finding.Check == "port"), Is.EqualTo(3));
        Assert.That(File.ReadAllText(report), Does.Contain("<td>Good</td><td>port</td>"));
        findings = [.. _shell.Run("Test-ScoutFsCluster $data $meta | Where-Object Verdict -eq Fault")];
        Assert.That(findings.Select(finding => (string)finding.Check), Is.EqualTo(new[] { "devices" }));
    }
}
