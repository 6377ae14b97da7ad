using System;
using System.Collections.Generic;
using System.IO;
using System.Runtime.Versioning;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Runtime.Fencing;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Hosting;
using ScoutFs.Service.Fencing;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Volume.Format;

namespace ScoutFs.Service.Tests.Fencing;

[Platform("Linux", Reason = "The programs are shell scripts.")]
[SupportedOSPlatform("linux")]
[CancelAfter(60_000)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ProgramFenceTests
{
    private static readonly FenceRequest Request = new(
        0x123, new InetAddress { Family = 1, Addr = 0x0a000102, Port = 5000 }, FenceReason.LostConnection);

    private readonly ListLog _log = new();
    private DirectoryInfo _folder = null!;

    [SetUp]
    public void CreateFolder() => _folder = Directory.CreateTempSubdirectory("scoutfs-");

    [TearDown]
    public void DeleteFolder() => _folder.Delete(recursive: true);

    [Test]
    public async Task Try_ProgramEndsWithZero_HasFenced(CancellationToken cancellationToken)
    {
        var fence = Create("echo $SCOUTFS_FENCE_RID $SCOUTFS_FENCE_IP $SCOUTFS_FENCE_REASON");
        await fence.JoinAsync([], cancellationToken);
        var answer = await fence.TryAsync(Request, cancellationToken);
        Assert.That(answer.IsFenced, Is.True);
        Assert.That(
            () => _log.Lines, Has.Some.Contains(": 0000000000000123 10.0.1.2 LostConnection").After(30_000, 20));
    }

    [Test]
    public async Task Try_ProgramFails_TellsWhatItSaid(CancellationToken cancellationToken)
    {
        var answer = await Create("echo trying; echo 'outlet 7 does not answer' >&2; exit 3")
            .TryAsync(Request, cancellationToken);
        Assert.That(answer.IsFenced, Is.False);
        Assert.That(answer.Text, Does.EndWith("/fence exited with status 3: outlet 7 does not answer"));
        Assert.That(_log.Lines, Has.Some.EndsWith("/fence: trying"));
    }

    [Test]
    public async Task Try_OutputArrivesAfterTheError_IsLoggedBeforeTheResult(CancellationToken cancellationToken)
    {
        var answer = await Create("(exec 2>&-; sleep 0.3; echo late) & echo refused >&2; exit 3")
            .TryAsync(Request, cancellationToken);
        Assert.That(answer.Text, Does.EndWith("/fence exited with status 3: refused"));
        Assert.That(_log.Lines, Has.Some.EndsWith("/fence: late"));
    }

    [Test]
    public async Task Try_ChildKeepsTheOutputOpen_DoesNotWaitForIt(CancellationToken cancellationToken)
    {
        // The child ends when the teardown deletes the script.
        var answer = await Create("while [ -e \"$0\" ]; do sleep 0.1; done & exit 3", timeoutMs: 600_000)
            .TryAsync(Request, CancellationToken.None).WaitAsync(cancellationToken);
        Assert.That(answer.Text, Does.EndWith("/fence exited with status 3."));
    }

    [Test]
    public async Task Try_ProgramHangs_TimesOut(CancellationToken cancellationToken)
    {
        var answer = await Create("sleep 100", timeoutMs: 500).TryAsync(Request, cancellationToken);
        Assert.That(answer, Is.EqualTo(new FenceResult(
            false, $"{_folder.FullName}/fence timed out after 0.5 s.")));
    }

    [Test]
    public async Task Try_ProgramHangs_IsEndedWithAllThatItStarted(CancellationToken cancellationToken)
    {
        // The child holds a lock for as long as it lives.
        using var giveUp = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var run = Create("flock \"$0.lock\" sh -c 'echo locked; sleep 100' & wait").TryAsync(Request, giveUp.Token);
        Assert.That(() => _log.Lines, Has.Some.EndsWith("/fence: locked").After(30_000, 20));
        await giveUp.CancelAsync();
        Assert.That((await run).IsFenced, Is.False);
        Assert.That((await Create("flock -w 20 \"$0.lock\" true").TryAsync(Request, cancellationToken)).IsFenced);
    }

    [Test]
    public async Task Join_NoProgram_IsRefused(CancellationToken cancellationToken)
    {
        var fence = Create("true");
        File.SetUnixFileMode(Path.Combine(_folder.FullName, "fence"), UnixFileMode.UserRead);
        Assert.That(
            (await Assert.ThrowsAsync<NodeException>(() => fence.JoinAsync([], cancellationToken)))!.Message,
            Does.Contain("chmod +x"));
        File.Delete(Path.Combine(_folder.FullName, "fence"));
        Assert.That(
            (await Assert.ThrowsAsync<NodeException>(() => fence.JoinAsync([], cancellationToken)))!.Message,
            Does.Contain("does not exist"));
        Assert.That((await fence.TryAsync(Request, cancellationToken)).Text, Does.Contain("could not be started"));
    }

    [TestCase("utf-8", "#!/bin/sh\r\nexit 0\r\n", "CRLF")]
    [TestCase("utf-8", "\ufeff#!/bin/sh\nexit 0\n", "byte order mark")]
    [TestCase("utf-16", "\ufeff#!/bin/sh\nexit 0\n", "UTF-16")]
    [TestCase("utf-8", "exit 0\n", "does not start with")]
    [TestCase("utf-8", "#!/missing/sh\nexit 0\n", "interpreter \"/missing/sh\"")]
    [TestCase("utf-8", "#!\nexit 0\n", "no absolute path")]
    [TestCase("utf-8", "", "is empty")]
    public async Task Join_ScriptThatLinuxCannotExecute_NamesTheCause(string encoding, string text, string cause)
    {
        var fence = Create("exit 0");
        await File.WriteAllBytesAsync(
            Path.Combine(_folder.FullName, "fence"), Encoding.GetEncoding(encoding).GetBytes(text));
        Assert.That((await fence.TryAsync(Request, CancellationToken.None)).Text, Does.Contain("could not be started"));
        var refusal = await Assert.ThrowsAsync<NodeException>(() => fence.JoinAsync([], CancellationToken.None));
        Assert.That(refusal!.Message, Does.Contain(cause));
    }

    [TestCase("#!/usr/bin/env missing-shell", "interpreter \"missing-shell\"")]
    [TestCase("#!/usr/bin/env sh -e", "interpreter \"sh -e\"")]
    [TestCase("#!/usr/bin/env -S sh -e", null)]
    [TestCase("#! /bin/sh -e", null)]
    public void FindFault_InterpreterLine_IsCheckedAsTheKernelReadsIt(string line, string? cause)
    {
        _ = Create("");
        string path = Path.Combine(_folder.FullName, "fence");
        File.WriteAllText(path, line + "\n");
        Assert.That(FenceProgramFile.FindFault(path), cause is null ? Is.Null : Does.Contain(cause));
    }

    [Test]
    public void FindFault_ExecutableForAnotherHost_NamesTheLoader()
    {
        _ = Create("");
        string path = Path.Combine(_folder.FullName, "fence");
        byte[] program = File.ReadAllBytes("/bin/true");
        File.WriteAllBytes(path, program);
        Assert.That(FenceProgramFile.FindFault(path), Is.Null);
        program[program.AsSpan().IndexOf("/ld-"u8) + 1] = (byte)'x';
        File.WriteAllBytes(path, program);
        Assert.That(FenceProgramFile.FindFault(path), Does.Contain("needs the loader").And.Contain("/xd-"));
    }

    [TestCase("fence.exe", "MZ", null)]
    [TestCase("fence.CMD", "@echo off", null)]
    [TestCase("fence.exe", "#!/bin/sh", "not a Windows program")]
    [TestCase("fence.py", "import os", "not a Windows program")]
    [TestCase("fence.bat", "\u00ff\u00fe@", "UTF-16")]
    public void FindWindowsFault_File_IsRefusedUnlessWindowsCanStartIt(string name, string head, string? cause) =>
        Assert.That(
            FenceProgramFile.FindWindowsFault(name, Encoding.Latin1.GetBytes(head)),
            cause is null ? Is.Null : Does.Contain(cause));

    [Test]
    public async Task Check_ProgramWithoutACheckMode_IsNotRun(CancellationToken cancellationToken)
    {
        var check = await Create("touch \"$0.fenced\"").CheckAsync(0x123, "10.0.1.2", cancellationToken);
        Assert.That(check.Verdict, Is.EqualTo(FenceVerdict.NotVerified));
        Assert.That(Path.Combine(_folder.FullName, "fence.fenced"), Does.Not.Exist);
    }

    [TestCase("echo \"can fence $SCOUTFS_FENCE_CHECK_IP$SCOUTFS_FENCE_IP$SCOUTFS_FENCE_RID: yes\"", "Verified")]
    [TestCase("echo 'can fence 10.0.1.3: yes'", "NotVerified")]
    [TestCase("exit 0", "NotVerified")]
    [TestCase("echo 'can fence 10.0.1.2: yes'; exit 1", "Inaccessible")]
    public async Task Check_ProgramWithACheckMode_NeedsItsEvidence(string script, string verdict)
    {
        var check = await Create($"# {FenceProgramFile.CheckMarker}\n{script}")
            .CheckAsync(0x123, "10.0.1.2", CancellationToken.None);
        Assert.That(check.Verdict.ToString(), Is.EqualTo(verdict), check.Text);
    }

    [Test]
    [NonParallelizable]
    public async Task Run_VariablesOfTheOtherMode_AreNotInherited(CancellationToken cancellationToken)
    {
        string[] names = ["SCOUTFS_FENCE_IP", "SCOUTFS_FENCE_CHECK_IP"];
        Array.ForEach(names, static name => Environment.SetEnvironmentVariable(name, "10.0.1.9"));
        try
        {
            var fence = Create($"# {FenceProgramFile.CheckMarker}\necho \"${names[0]}/${names[1]}\"; exit 1");
            Assert.That((await fence.TryAsync(Request, cancellationToken)).Text, Does.EndWith(": 10.0.1.2/"));
            Assert.That((await fence.CheckAsync(0, "10.0.1.2", cancellationToken)).Text, Does.EndWith(": /10.0.1.2"));
        }
        finally
        {
            Array.ForEach(names, static name => Environment.SetEnvironmentVariable(name, null));
        }
    }

    [Test]
    public async Task Try_OwnAddress_SwitchesNothingOff()
    {
        await using var fence = new ProgramFence(
            WriteProgram("echo off"), Timeout.InfiniteTimeSpan, new FakeTimeProvider(), _log)
        {
            ListOwnAddresses = static () => new HashSet<string> { Request.AddressText },
        };
        var answer = await fence.TryAsync(Request, CancellationToken.None);
        Assert.That(answer.IsFenced, Is.False, "A clone of this host may have had the address.");
        Assert.That(answer.Text, Does.Contain("is not run against it"));
        Assert.That(_log.Lines, Is.Empty);
    }

    private string WriteProgram(string script)
    {
        string path = Path.Combine(_folder.FullName, "fence");
        File.WriteAllText(path, "#!/bin/sh\n" + script + "\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return path;
    }

    // Without timeoutMs no timeout expires, however slow the machine is.
    private ProgramFence Create(string script, int? timeoutMs = null)
    {
        string path = WriteProgram(script);
        return timeoutMs is { } timeout
            ? new ProgramFence(path, TimeSpan.FromMilliseconds(timeout), TimeProvider.System, _log)
            : new ProgramFence(path, Timeout.InfiniteTimeSpan, new FakeTimeProvider(), _log);
    }
}
