using System;
using System.Diagnostics;
using System.IO;
using System.Runtime.Versioning;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Runtime.Fencing;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Platform.Permissions;
using ScoutFs.Testing.Fencing;
using ScoutFs.Volume.Format;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>The shipped program for ClusterLabs fence agents, with the real fence_redfish. That agent also validates
/// <see cref="RedfishService"/> independently of our own client.</summary>
[Platform("Linux")]
[SupportedOSPlatform("linux")]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class FenceAgentScriptTests
{
    private const string Agent = "/usr/sbin/fence_redfish";
    private const string Peer = "10.0.1.2";

    private static readonly FenceRequest Request = new(
        0x123, new InetAddress { Family = 1, Addr = 0x0a000102 }, FenceReason.LostConnection);

    private DirectoryInfo _folder = null!;
    private RedfishService _bmc = null!;
    private FenceProgram _program = null!;

    private string Settings => Path.Combine(_folder.FullName, "fence-agents", Peer);

    private string Login =>
        $"ip=127.0.0.1\nipport={new Uri(_bmc.Url).Port}\nusername={RedfishService.User}\npassword=ascii\n";

    // The agent has no parameter for a CA.
    private string TrustingAgent => Path.Combine(_folder.FullName, "agent");

    [SetUp]
    public async Task StartAsync()
    {
        if (!File.Exists(Agent))
            Assert.Ignore("fence_redfish is missing: apt-get install fence-agents");
        _folder = Directory.CreateTempSubdirectory("scoutfs-");
        _ = _folder.CreateSubdirectory("fence-agents");
        _bmc = await RedfishService.StartAsync();
        _bmc.AccountPassword = "ascii";
        await File.WriteAllTextAsync($"{TrustingAgent}.crt", _bmc.Authority);
        WriteProgram(TrustingAgent, $"#!/bin/sh\nno_proxy='*' REQUESTS_CA_BUNDLE=$0.crt exec {Agent}\n");
        string path = Path.Combine(_folder.FullName, "fence-agent");
        WriteProgram(path, await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "Fencing/fence-agent")));
        _program = new(path, TimeSpan.FromMinutes(5), TimeProvider.System) { ConfigurationFolder = _folder.FullName };
    }

    [TearDown]
    public async Task StopAsync()
    {
        if (_bmc is not null)
            await _bmc.DisposeAsync();
        _folder?.Delete(recursive: true);
    }

    [Test]
    public async Task FenceRedfish_AgainstTheStandIn_Reboots()
    {
        var start = new ProcessStartInfo(TrustingAgent) { RedirectStandardInput = true, RedirectStandardOutput = true };
        using var agent = Process.Start(start)!;
        await agent.StandardInput.WriteAsync(Login + "action=reboot\n");
        agent.StandardInput.Close();
        Assert.That(await agent.StandardOutput.ReadToEndAsync(), Does.Contain("Success: Rebooted"));
        Assert.That(_bmc.Resets, Is.EqualTo(["ForceOff", "On"]));
    }

    [Test]
    public async Task Fence_AfterACheck_PowersOff()
    {
        // As Notepad saves it, and with an action that a check must not inherit.
        Configure($"\ufeffagent={TrustingAgent}\naction=off\n# BMC\n{Login}".ReplaceLineEndings("\r\n"), "utf-16");
        var check = await _program.CheckAsync(Peer, CancellationToken.None);
        Assert.That(check.Verdict, Is.EqualTo(FenceVerdict.Verified), check.Text);
        Assert.That(_bmc.Resets, Is.Empty);
        Assert.That(await FenceAsync(), Is.Null);
        Assert.That(_bmc.Host.PowerState, Is.EqualTo("Off"));
        Assert.That(_bmc.Resets, Is.EqualTo(["ForceOff"]));
    }

    [Test]
    public async Task Fence_HostIsReportedOff_SwitchesItsPowerAndLeavesItOff([Values] bool isRunning)
    {
        Configure($"agent={TrustingAgent}\npower_on=1\n{Login}");
        (_bmc.Host.PowerState, _bmc.Host.IsReportedOff) = isRunning ? ("On", true) : ("Off", false);
        _bmc.Host.TransitionReads = 0;
        Assert.That((await _program.CheckAsync(Peer, CancellationToken.None)).IsReportedOff);
        Assert.That(await FenceAsync(), Is.Null);
        Assert.That(_bmc.Host.PowerState, Is.EqualTo("Off"));
        Assert.That(_bmc.Resets, Is.EqualTo(["On", "ForceOff"]));
    }

    [Test]
    public async Task Fence_PowerOn_StartsTheHostAfterwards()
    {
        Configure($"\ufeffagent={TrustingAgent}\npower_on=1\n{Login}");
        _bmc.Host.TransitionReads = 0;
        Assert.That(await FenceAsync(), Is.Null);
        Assert.That(() => _bmc.Host.PowerState, Is.EqualTo("On").After(120_000, 100));
        Assert.That(_bmc.Resets, Is.EqualTo(["ForceOff", "On"]));
    }

    [Test]
    public async Task Fence_ControllerRefuses_Fails()
    {
        Configure($"agent={TrustingAgent}\npower_timeout=1\n{Login}");
        _bmc.Role = "ReadOnly";
        Assert.That(await FenceAsync(), Does.Contain($"failed to fence {Peer}"));
        _bmc.AccountPassword = "other";
        Assert.That(await FenceAsync(), Does.Contain("cannot read the state").And.Not.Contain("ascii"));
    }

    [TestCase("exit 2", "", "cannot read the state")]
    [TestCase("echo 'Status: ON'", "", "is still on")]
    [TestCase("echo 'Status: ON'", "power_on=1", "switches no power")]
    [TestCase("", "agent=fence_missing", "is not installed")]
    public async Task Fence_WithoutEvidence_Fails(string agent, string settings, string expected)
    {
        WriteProgram(TrustingAgent, $"#!/bin/sh\ncat >/dev/null\n{agent}\n");
        Configure($"agent={TrustingAgent}\n{settings}");
        Assert.That(await FenceAsync(), Does.Contain(expected));
    }

    [TestCase(0, null)]
    [TestCase(1, "cannot report whether it switches power")]
    public async Task Fence_HostIsReportedOffAndMetadataHasNoReboot_NeedsThatCallToSucceed(int status, string? expected)
    {
        WriteProgram(
            TrustingAgent,
            $"#!/bin/sh\ncase $(cat) in *=status) echo 'Status: OFF'; exit 2 ;; *=metadata) exit {status} ;; esac\n");
        Configure($"agent={TrustingAgent}\n");
        Assert.That(await FenceAsync(), expected is null ? Is.Null : Does.Contain(expected));
    }

    [Test]
    public async Task Fence_SettingsMissingOrReadableByOthers_Fails()
    {
        Assert.That(await FenceAsync(), Does.Contain($"{Peer} does not exist"));
        Configure($"agent={TrustingAgent}\n{Login}");
        File.SetUnixFileMode(Settings, UnixFileMode.UserRead | UnixFileMode.OtherRead);
        Assert.That(await FenceAsync(), Does.Contain("chmod 600"));
        Assert.That(_bmc.Requests, Is.Empty);
    }

    private static void WriteProgram(string path, string text)
    {
        File.WriteAllText(path, text);
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    private void Configure(string text, string encoding = "utf-8") =>
        PrivateFile.Create(Settings, Encoding.GetEncoding(encoding).GetBytes(text));

    private Task<string?> FenceAsync() => _program.FenceAsync(Request, CancellationToken.None);
}
