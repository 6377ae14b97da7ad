using System;
using System.Collections.Generic;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Logging;
using NUnit.Framework;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Hosting;
using ScoutFs.Platform.Hosts;
using ScoutFs.Platform.Permissions;
using ScoutFs.Service.Configuration;
using ScoutFs.Service.Fencing;
using ScoutFs.Service.Logging;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Testing;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Service.Tests.Permissions;

/// <summary>Root and real files; 65534 is the user nobody.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Platform("Linux")]
internal sealed class TrustedPathsTests : IDisposable
{
    private readonly RootFolder _folder = new();

    [SetUp]
    public void RequireRoot()
    {
        if (!RootFolder.IsAvailable)
            Assert.Ignore("Needs root on Linux.");
    }

    public void Dispose() => _folder.Dispose();

    [TestCase("true")]
    [TestCase("chmod 1777 a")]
    [TestCase("chmod 1777 a/b")]
    [TestCase("chgrp 65534 a a/b/f")]
    [TestCase("mv a/b c; ln -s ../c a/b")]
    [TestCase("mv a/b/f g; ln -s \"$PWD/g\" a/b/f")]
    public void Require_OnlyRootCanChangeIt_Passes(string change)
    {
        _ = _folder.Run("mkdir -p a/b; touch a/b/f; " + change);
        Assert.That(() => TrustedPaths.Require(_folder.PathOf("a/b/f"), "file"), Throws.Nothing);
    }

    [TestCase("chown 65534 a/b/f", "it is owned by user nobody")]
    [TestCase("chmod o+w a/b/f", "it is writable by all users")]
    [TestCase("chmod g+w a/b/f", "it is writable by group root")]
    [TestCase("chown 65534 a", "/a is owned by user nobody")]
    [TestCase("chmod 777 a", "/a is writable by all users")]
    [TestCase("chmod 1777 a; chown 65534 a", "/a is owned by user nobody")]
    [TestCase("chmod 1777 a; chown 65534 a/b; chmod 666 a/b/f", "/b is owned by user nobody; it is writable")]
    [TestCase("chmod 1777 a; mv a/b c; ln -s ../c a/b; chown -h 65534 a/b", "link owned by user")]
    [TestCase("mkdir -m 777 \"it's open\"; mv a/b/f it*; ln -s \"../../it's open/f\" a/b/f", "open")]
    [TestCase("mkdir -m 777 c; mv a/b/f g; ln -s ../g c/l; ln -s ../../c/l a/b/f", "/c is writable")]
    public void Require_OthersCanChangeIt_IsRefusedUntilTheAdviceIsFollowed(string change, string cause)
    {
        _ = _folder.Run("mkdir -p a/b; touch a/b/f; " + change);
        string path = _folder.PathOf("a/b/f");
        string message = Refusal(() => TrustedPaths.RequireExistingPart(path, "file"));
        Assert.That(message, Does.Contain(path).And.Contain(cause));
        _folder.RunAdvice(message);
        Assert.That(() => TrustedPaths.RequireExistingPart(path, "file"), Throws.Nothing);
    }

    [Test]
    public void Require_MissingInAStickyDirectoryOrALoop_IsRefused()
    {
        _ = _folder.Run("mkdir -m 1777 t; ln -s loop loop");
        Assert.That(Refusal(() => TrustedPaths.Require(_folder.PathOf("t/f"), "file")), Does.Contain("can create it"));
        Assert.That(Refusal(() => TrustedPaths.Require(_folder.PathOf("loop"), "file")), Does.Contain("too many"));
    }

    [Test]
    public void RequireProgram_DotsAfterALink_FollowsThemAsExecDoes()
    {
        _ = _folder.Run("mkdir -p a/b; touch f a/f; chown 65534 a/f; ln -s a/b l");
        Assert.That(
            Refusal(() => TrustedPaths.RequireProgram(_folder.PathOf("l/../f"), "program")),
            Does.Contain("/a/f is owned by"));
    }

    [TestCase("/var/log", "syslog", ExpectedResult = 0)]
    [TestCase("/usr/local/sbin", "staff", ExpectedResult = 0)]
    [TestCase("/usr/localx", "staff", ExpectedResult = 1)]
    [TestCase("/etc", "syslog", ExpectedResult = 1)]
    [TestCase("/var/log", "users", ExpectedResult = 1)]
    public int GroupWrite_AsDebianAndUbuntuInstallIt_IsAccepted(string path, string group) =>
        UnixMode.ToEntry(path, EntryKind.Directory, null, () => group, (UnixFileMode)0b111_111_101).Grants.Count;

    [Test]
    public void Configuration_OfAnotherUser_IsRefused()
    {
        _ = _folder.Run("echo {} >c.json; chown 65534 c.json");
        Assert.That(Refusal(() => SettingsFiles.Read(_folder.PathOf("c.json"))), Does.Contain("configuration file"));
    }

    [TestCase("chmod 777 log", "chmod go-w")]
    [TestCase("chmod 1777 log", "Use a directory of its own")]
    [TestCase("ln -s ../other log/n.log; chown -h 65534 log/n.log", "symbolic link")]
    public void Log_WhereOthersWrite_IsRefusedBeforeAnythingIsCreated(string change, string expected)
    {
        string before = _folder.Run($"mkdir log; {change}; find .");
        var settings = new LogSettings(LogLevel.Information, _folder.PathOf("log"), 1, 1);
        Assert.That(Refusal(() => new NodeLog("n", settings, hasConsole: false).Dispose()), Does.Contain(expected));
        Assert.That(_folder.Run("find ."), Is.EqualTo(before));
    }

    [Test]
    public void State_WithARecordOfAnotherUser_IsRefused()
    {
        _ = StateDirectory.Prepare(_folder.PathOf("state"), "mounts");
        Assert.That(_folder.Run("stat -c %a state state/mounts"), Is.EqualTo("755\n700\n"));
        _ = _folder.Run("touch state/mounts/1.mount; chown 65534 state/mounts/1.mount");
        Assert.That(Refusal(() => StateDirectory.Prepare(_folder.PathOf("state"), "mounts")), Does.Contain("1.mount"));
    }

    [Test]
    public void Socket_NextToALockFileOfAnotherUser_IsRefused()
    {
        _ = _folder.Run("mkdir -m 1777 t");
        NodeSockets.MakeDirectory(_folder.PathOf("t/a.sock"));
        _ = _folder.Run("ln -s ../other t/.lock; chown -h 65534 t/.lock");
        Assert.That(Refusal(() => NodeSockets.MakeDirectory(_folder.PathOf("t/a.sock"))), Does.Contain(".lock"));
    }

    [Test]
    public void Certificates_ThatOthersCanReplace_AreNeitherReadNorWritten()
    {
        using var authority = new TestAuthority(1);
        string certificate = authority.MakeFiles("n");
        _ = _folder.Run($"chown 65534 {authority.Folder.AuthorityPath}; mkdir -m 777 open");
        string key = authority.Folder.KeyPathOf("n");
        Assert.That(
            () => ClusterCredentials.Load(1, authority.Folder.AuthorityPath, certificate, key),
            Throws.TypeOf<VolumeException>().With.Message.Contains("is owned by user nobody"));
        var open = new CertificateFolder(_folder.PathOf("open/certs"));
        Assert.That(
            () => open.CreateAuthority(1, DateTimeOffset.UtcNow, TimeSpan.FromDays(1)),
            Throws.TypeOf<VolumeException>().With.Message.Contains("is writable by all users"));
        Assert.That(_folder.Run("ls open"), Is.Empty);
    }

    [Test]
    [NonParallelizable]
    public void Certificates_InTheHomeOfTheSudoUser_AreCreatedButNotUsedByANode()
    {
        _ = _folder.Run("mkdir home; chown 65534 home");
        var certs = new CertificateFolder(_folder.PathOf("home/certs"));
        string? before = Environment.GetEnvironmentVariable("SUDO_UID");
        Environment.SetEnvironmentVariable("SUDO_UID", "65534");
        try
        {
            certs.CreateAuthority(1, DateTimeOffset.UtcNow, TimeSpan.FromDays(1)).Dispose();
            certs.CreateNode("n", [], DateTimeOffset.UtcNow, TimeSpan.FromDays(1), replaces: false).Dispose();
            Assert.That(
                () => ClusterCredentials.Load(1, certs.AuthorityPath, certs.CertificatePathOf("n")),
                Throws.TypeOf<VolumeException>().With.Message.Contains("Move it to a directory"));
        }
        finally
        {
            Environment.SetEnvironmentVariable("SUDO_UID", before);
        }
    }

    [Test]
    public async Task FenceProgram_WritableAfterTheMount_IsNotRun()
    {
        _ = _folder.Run("printf '#!/bin/sh\\ntouch %s/ran\\n' \"$PWD\" >fence; chmod 755 fence");
        await using var fence = new ProgramFence(
            _folder.PathOf("fence"), TimeSpan.FromMinutes(1), TimeProvider.System, new ListLog());
        await fence.JoinAsync([], CancellationToken.None);
        _ = _folder.Run("chmod 777 fence");
        var address = new InetAddress { Family = 1, Addr = 0x0a000102 };
        var answer = await fence.TryAsync(
            new FenceRequest(1, address, FenceReason.LostConnection), CancellationToken.None);
        Assert.That(answer.IsFenced, Is.False);
        Assert.That(answer.Text, Does.Contain("chmod go-w"));
        Assert.That(File.Exists(_folder.PathOf("ran")), Is.False);
        var refusal = await Assert.ThrowsAsync<NodeException>(() => fence.JoinAsync([], CancellationToken.None));
        Assert.That(refusal!.ExitCode, Is.EqualTo(ExitCodes.Usage));
    }

    [TestCase("chown 65534 m", "m.untrusted/c.json m.untrusted/state/r")]
    [TestCase("chmod 777 m", "m.untrusted/c.json m.untrusted/state/r")]
    [TestCase("mv m real; ln -s real m; chown -h 65534 m", "real/c.json real/state/r")]
    [TestCase("chmod 1777 m; chown 65534 m/c.json", "m/c.json.untrusted m/state/r")]
    [TestCase("chmod 666 m/c.json; chown 65534 m/state/r", "m/c.json.untrusted m/state/r.untrusted")]
    [TestCase("chmod 1777 m/state", "m/c.json m/state.untrusted/r")]
    public void Secure_PlantedEntries_AreRenamedAndNothingIsLost(string change, string files)
    {
        _ = _folder.Run("mkdir -p m/state; touch m/c.json m/state/r; " + change);
        var notes = new List<string>();
        HostFolder.Secure(_folder.PathOf("m"), notes.Add);
        Assert.That(
            _folder.Run("find * -type f | sed 's/-[0-9a-f]*//' | sort | xargs"), Is.EqualTo(files + "\n"));
        Assert.That(_folder.Run("stat -c '%U %F' m; find m -maxdepth 0 -perm /022"), Is.EqualTo("root directory\n"));
        Assert.That(notes, Is.Not.Empty);
        notes.Clear();
        HostFolder.Secure(_folder.PathOf("m"), notes.Add);
        Assert.That(notes, Is.Empty);
    }

    private static string Refusal(Action use) => Assert.Throws<UntrustedPathException>(() => use())!.Message;
}
