using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Cluster.Context;
using ScoutFs.Cluster.Runtime.Fencing;
using ScoutFs.Cluster.Runtime.Fencing.Redfish;
using ScoutFs.Cluster.Runtime.Liveness;
using ScoutFs.Cluster.Runtime.Network;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Hosting;
using ScoutFs.Platform.Permissions;
using ScoutFs.Service.Fencing;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Testing.Fencing;
using ScoutFs.Testing.Time;
using ScoutFs.Volume.Format;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>This host is 10.0.1.1, and fences 10.0.1.2. Only controllers on loopback are contacted.</summary>
[Platform("Linux")]
[SupportedOSPlatform("linux")]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class RedfishFenceTests
{
    private const string Peer = "10.0.1.2";
    private const string Account = $"\"user\": \"{RedfishService.User}\", \"password\": \"{RedfishService.Password}\"";

    private static readonly FenceRequest Request = new(
        0x123, new InetAddress { Family = 1, Addr = 0x0a000102 }, FenceReason.LostConnection);

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly Guid _ownUuid = Guid.NewGuid();
    private readonly ListLog _log = new();
    private DirectoryInfo _folder = null!;
    private RedfishService _bmc = null!;
    private RedfishFence _fence = null!;

    private string FilePath => Path.Combine(_folder.FullName, "redfish.json");

    [SetUp]
    public async Task StartAsync()
    {
        _folder = Directory.CreateTempSubdirectory("scoutfs-");
        _bmc = await RedfishService.StartAsync();
        _fence = Create(TimeProvider.System);
        Write(_bmc.Entry());
    }

    [TearDown]
    public async Task StopAsync()
    {
        await _fence.DisposeAsync();
        await _bmc.DisposeAsync();
        _folder.Delete(recursive: true);
        Assert.That(_log.Lines, Has.None.Contains("s3cret"));
    }

    [TestCase(204)]
    [TestCase(202)]
    public async Task Try_PowerOffTakesAWhile_SucceedsOnlyWhenTheHostIsOff(int status)
    {
        (_bmc.Host.ResetStatus, _bmc.Host.TransitionReads) = (status, 3);
        await FencesAsync();
        Assert.That(_bmc.Host.PowerState, Is.EqualTo("Off"));
        Assert.That(_bmc.Resets, Is.EqualTo(["ForceOff"]));
    }

    [Test]
    public async Task Try_HostNeverGoesOff_TimesOut()
    {
        var time = new FakeTimeProvider();
        _bmc.Host.TransitionReads = int.MaxValue;
        _bmc.Intercept = _ =>
        {
            if (_bmc.Requests.Count > 8)
                time.Advance(Limit);
            return Task.FromResult(false);
        };
        await using var fence = Create(time, pollMs: 0);
        var result = await fence.TryAsync(Request, CancellationToken.None);
        Assert.That(result.IsFenced, Is.False);
        Assert.That(result.Text, Does.Contain("last reported PowerState PoweringOff"));
    }

    [Test]
    public async Task Try_ReportedOffAndForceOffIsRefused_SwitchesThePowerAndLeavesItOff([Values] bool isRunning)
    {
        Write(_bmc.Entry("\"powerOn\": true"));
        (_bmc.Host.PowerState, _bmc.Host.IsReportedOff) = isRunning ? ("On", true) : ("Off", false);
        _bmc.Host.ChecksReportedState = true;
        await FencesAsync();
        await _fence.DisposeAsync();
        _fence = Create(TimeProvider.System);
        Assert.That(_bmc.Host.PowerState, Is.EqualTo("Off"));
        Assert.That(_bmc.Resets, Is.EqualTo(["ForceOff", "On", "ForceOff"]));
        Assert.That(_log.Lines, Has.None.Contains("power it on"));
    }

    [Test]
    public async Task Try_RunningHostIsReportedOff_PowersItOffAndWaitsForThat()
    {
        var (time, blindWait) = (new SteppedTime(), TimeSpan.FromSeconds(10));
        using var limit = new CancellationTokenSource(Limit);
        (_bmc.Host.IsReportedOff, _bmc.Host.TransitionReads) = (true, 0);
        await using var fence = Create(time, pollMs: 0);
        var fencing = fence.TryAsync(Request, CancellationToken.None);
        while (await time.WaitForTimerAsync(limit.Token) != blindWait)
        {
            // Other timers are skipped.
        }

        Assert.That((fencing.IsCompleted, _bmc.Host.PowerState), Is.EqualTo((false, "PoweringOff")));
        time.Advance(blindWait);
        Assert.That(((await fencing.WaitAsync(limit.Token)).IsFenced, _bmc.Host.PowerState), Is.EqualTo((true, "Off")));
    }

    [Test]
    public async Task Try_ReportedOffButTheRequestFails_HasNotFenced()
    {
        (_bmc.Host.IsReportedOff, _bmc.Role) = (true, "ReadOnly");
        await RefusesAsync("role Operator");
    }

    [Test]
    public async Task Check_RunningHostIsReportedOff_Fails()
    {
        _bmc.Host.IsReportedOff = true;
        var other = await CheckAsync();
        Assert.That(other.Verdict, Is.EqualTo(FenceVerdict.NotVerified));
        Assert.That(other.OfRunningHost().Verdict, Is.EqualTo(FenceVerdict.Failed));
        _bmc.Host.Uuid = _ownUuid;
        Write(_bmc.Entry(), "10.0.1.1");
        _ = await _fence.CheckAsync(0, "10.0.1.1", CancellationToken.None);
        Assert.That(_fence.Warnings, Has.One.Contains("is running, but is reported as off"));
    }

    [Test]
    public async Task Try_AnotherNodeIsFaster_AcceptsTheConflict()
    {
        _bmc.Intercept = context =>
        {
            if (context.Request.Method == "POST")
                _bmc.Host.PowerState = "Off";
            return Task.FromResult(false);
        };
        await FencesAsync();
    }

    [Test]
    public async Task Try_PowerOn_StartsTheHostAfterItWasOff()
    {
        Write(_bmc.Entry("\"powerOn\": true"));
        await FencesAsync();
        Assert.That(() => _log.Lines, Has.Some.Contains("powered on again").After(60_000, 20));
        Assert.That(_bmc.Resets, Is.EqualTo(["ForceOff", "On"]));
    }

    [Test]
    public async Task Try_ResponseToThePowerOffIsLost_TheRetryStillPowersOn()
    {
        Write(_bmc.Entry("\"powerOn\": true"));
        _bmc.Intercept = context =>
        {
            bool isLost = context.Request.Method == "POST" && _bmc.Host.PowerState == "On" && _bmc.Resets.IsEmpty;
            if (isLost)
            {
                _bmc.Host.PowerState = "Off";
                context.Abort();
            }

            return Task.FromResult(isLost);
        };
        _ = await _fence.TryAsync(Request, CancellationToken.None);
        await FencesAsync();
        Assert.That(() => _bmc.Resets, Is.EqualTo(["ForceOff", "On", "ForceOff", "On"]).After(60_000, 20));
    }

    [Test]
    public async Task Try_WrongPassword_FailsUntilTheFileIsCorrected()
    {
        Write(_bmc.Entry("\"password\": \"s3cret-old\""));
        await RefusesAsync("HTTP status 401");
        Write(_bmc.Entry());
        await FencesAsync();
    }

    [Test]
    public async Task Try_ReadOnlyAccount_Fails()
    {
        _bmc.Role = "ReadOnly";
        await RefusesAsync("role Operator");
    }

    [TestCase(500, """{"error":{"message":"no s3cret-p\u00e4ss\nhere"}}""", "500: no *** here.")]
    [TestCase(200, "<html>PowerState Off</html>", "no Redfish resource")]
    [TestCase(200, """{"PowerState":["Off"],"Actions":7}""", "no action ComputerSystem.Reset")]
    public async Task Try_UnexpectedResponse_Fails(int status, string body, string expected)
    {
        _bmc.Intercept = async context =>
        {
            if (context.Request.Path != "/redfish/v1/Systems/1")
                return false;
            context.Response.StatusCode = status;
            await context.Response.WriteAsync(body);
            return true;
        };
        await RefusesAsync(expected);
    }

    [Test]
    public async Task Try_CaFile_IsTrustedHoweverItWasSaved()
    {
        await File.WriteAllTextAsync(
            Path.Combine(_folder.FullName, "ca.crt"), _bmc.Authority.ReplaceLineEndings("\r\n"), Encoding.Unicode);
        Write($$"""{ "url": "{{_bmc.Url}}/redfish/v1/", "ca": "ca.crt" }""");
        await File.WriteAllTextAsync(FilePath, await File.ReadAllTextAsync(FilePath), Encoding.Unicode);
        await FencesAsync();
    }

    [TestCase("system", "is not from a trusted CA")]
    [TestCase("other CA", "is not from a trusted CA")]
    [TestCase("other pin", "is not the pinned one")]
    [TestCase("other name", "is for another host name")]
    [TestCase("expired", "has expired")]
    public async Task Try_UnverifiedCertificate_SendsNothing(string kind, string expected)
    {
        await using var other = await RedfishService.StartAsync(
            kind == "other name" ? "bmc.invalid" : "127.0.0.1", isExpired: kind == "expired");
        await File.WriteAllTextAsync(
            Path.Combine(_folder.FullName, "ca.crt"), kind == "other CA" ? _bmc.Authority : other.Authority);
        string trust = kind switch
        {
            "system" => "",
            "other pin" => $"\"sha256\": \"{_bmc.Fingerprint}\"",
            _ => "\"ca\": \"ca.crt\"",
        };
        Write($$"""{ "url": "{{other.Url}}", {{trust}} }""");
        var result = await _fence.TryAsync(Request, CancellationToken.None);
        Assert.That(result.IsFenced, Is.False);
        Assert.That(result.Text, Does.Contain(expected).And.Contain(other.Fingerprint));
        Assert.That(other.Requests, Is.Empty);
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task Try_ControllerRefersToAnother_DoesNotFollow(bool isRedirect)
    {
        await using var other = await RedfishService.StartAsync();
        _bmc.Intercept = async context =>
        {
            if (isRedirect)
                context.Response.Redirect($"{other.Url}/redfish/v1/", permanent: false, preserveMethod: true);
            else
                await context.Response.WriteAsync($$"""{"Systems": {"@odata.id": "{{other.Url[6..]}}/x"} }""");
            return true;
        };
        await RefusesAsync("refers to another host or port");
        Assert.That(other.Requests, Is.Empty);
    }

    [Test]
    public async Task Try_RedirectWithinTheController_IsFollowed()
    {
        _bmc.Intercept = context =>
        {
            string path = context.Request.Path.Value!;
            if (!path.EndsWith('/'))
                context.Response.Redirect(path + "/", permanent: true, preserveMethod: true);
            return Task.FromResult(!path.EndsWith('/'));
        };
        await FencesAsync();
    }

    [Test]
    public async Task Try_SeveralSystems_PowersOffOnlyTheNamedOne()
    {
        (_bmc.Systems["2"], _bmc.Systems["3"]) = (new(), new());
        await RefusesAsync("has the systems 1, 2, 3");
        Write(_bmc.Entry("\"system\": \"4\""));
        await RefusesAsync("has the systems 1, 2, 3");
        Write(_bmc.Entry("\"system\": \"2\""));
        await FencesAsync();
        Assert.That(_bmc.Systems.Values.Select(static one => one.PowerState), Is.EqualTo(["On", "Off", "On"]));
        Write(_bmc.Entry($"\"uuid\": \"{_bmc.Systems["3"].Uuid}\""));
        await FencesAsync();
        Assert.That(_bmc.Systems.Values.Select(static one => one.PowerState), Is.EqualTo(["On", "Off", "Off"]));
    }

    // Another host that is off must not pass for the failed one either.
    [TestCase("On")]
    [TestCase("Off")]
    public async Task Try_EntryNamesAnotherHost_IsRefused(string state)
    {
        _bmc.Host.PowerState = state;
        Write(_bmc.Entry($"\"uuid\": \"{Guid.NewGuid()}\""));
        await RefusesAsync("if the mainboard was replaced");
        Write(_bmc.Entry());
        _fence.OnHostUuid(Request.Rid, Guid.NewGuid());
        await RefusesAsync($"but the host at {Peer} has");
        Assert.That(_bmc.Resets, Is.Empty);
        Write(_bmc.Entry("\"matchFirmwareUuid\": false"));
        await FencesAsync();
    }

    [Test]
    public async Task FenceReport_EachDirection_CarriesTheHostsUuid()
    {
        await using var network = new GrpcNodeNetwork(null, 1, null, _log);
        var fence = Create(TimeProvider.System);
        await using var fences = new FenceCoordinator(
            new LocalMountRegistry(_folder.FullName, "boot"), false, fence, TimeProvider.System, _log);
        await using var exchange = new FenceExchange(1, fences, network, null!, TimeProvider.System);
        var reply = network.FenceReportHandler!(new FenceReport { Rid = Request.Rid, HostUuid = $"{Guid.NewGuid()}" });
        Assert.That(reply.HostUuid, Is.EqualTo($"{_ownUuid}"));
        Assert.That((await fence.TryAsync(Request, CancellationToken.None)).Text, Does.Contain("but the host at"));
    }

    [Test]
    public async Task Try_UuidInTheOtherByteOrder_IsTheSameHost()
    {
        _fence.OnHostUuid(Request.Rid, Guid.Parse("4c4c4544-0042-3510-8052-b4c04f4e4d32"));
        _bmc.Host.Uuid = Guid.Parse("44454c4c-4200-1035-8052-b4c04f4e4d32");
        await FencesAsync();
    }

    [Test]
    public async Task Try_ThisHost_IsNeverPoweredOff()
    {
        _bmc.Host.Uuid = _ownUuid;
        await RefusesAsync("is this host, not the one at");
        _bmc.Host.Uuid = null;
        Write(_bmc.Entry(), $"10.0.1.1, {Peer}");
        await RefusesAsync("does not power itself off");
        Write(_bmc.Entry(), "10.0.1.3");
        await RefusesAsync($"has no entry for {Peer}");
        Assert.That(_bmc.Resets, Is.Empty);
    }

    [Test]
    public async Task Join_OwnEntryHasAnotherUuid_IsRefused()
    {
        Write(_bmc.Entry($"\"uuid\": \"{_ownUuid}\""), "10.0.1.1");
        await _fence.JoinAsync([], CancellationToken.None);
        Write(_bmc.Entry($"\"uuid\": \"{Guid.NewGuid()}\""), "10.0.1.1");
        await JoinFailsAsync("another host would be powered off in its place");
        Assert.That(_bmc.Requests, Is.Empty);
    }

    [Test]
    public async Task Join_FileThatOthersCanRead_IsRefused()
    {
        File.SetUnixFileMode(FilePath, UnixFileMode.UserRead | UnixFileMode.GroupRead);
        await JoinFailsAsync("chmod 600");
        await RefusesAsync("chmod 600");
        File.Delete(FilePath);
        await JoinFailsAsync("does not exist");
    }

    [Test]
    public void ReadersOf_WindowsAcl_NamesAccountsThatAreNotAdministrators()
    {
        HashSet<string> administrators = ["admin"];
        AllowAce[] dacl =
        [
            new(WindowsAcl.LocalSystem, 0x1f01ff, 0), new("admin", 0x1f01ff, 0), new("users", 0x1200a9, 0x10),
            new("generic", 0x8000_0000, 0), new("attributes only", 0x80, 0),
        ];
        Assert.That(WindowsAcl.ReadersOf(dacl, administrators), Is.EqualTo(["users", "generic"]));
        Assert.That(WindowsAcl.ReadersOf(null, administrators), Is.EqualTo(["S-1-1-0"]));
    }

    [TestCase("""{ "url": "http://127.0.0.1" }""", "must have the form https://HOST")]
    [TestCase("""{ "url": "https://a:s3cret@127.0.0.1" }""", "must have the form https://HOST")]
    [TestCase("""{ "url": "127.0.0.1", "insecure": true }""", "unknown key \"insecure\"")]
    [TestCase("""{ "url": "127.0.0.1", "password": s3cret }""", "not valid JSON in line 1")]
    [TestCase("""{ "url": "127.0.0.1", "url": "127.0.0.2" }""", "has a key twice")]
    [TestCase("""{ "url": "127.0.0.1", "password": 1234 }""", "must be a nonempty string")]
    [TestCase("""{ "url": "127.0.0.1", "powerOn": "no" }""", "must be true or false")]
    [TestCase("""{ "url": "127.0.0.1", "sha256": "AB:CD" }""", "64 hexadecimal digits")]
    [TestCase("""{ "url": "127.0.0.1", "ca": "missing.crt" }""", "missing.crt")]
    [TestCase("""{ "url": "127.0.0.1" }, "10.0.1.3": { "url": "https://127.0.0.1/" }""", "may name the same system")]
    [TestCase("""{ "url": "127.0.0.1" }, "node3": { "url": "127.0.0.3" }""", "must be the IPv4 address")]
    [TestCase("{ }", "has no \"url\"")]
    public async Task Join_InvalidFile_SaysWhatWithoutQuotingIt(string entry, string expected)
    {
        Write(entry);
        await JoinFailsAsync(expected);
    }

    [TestCase("Operator", true, FenceVerdict.Verified, "Its UUID is that of the host")]
    [TestCase("Custom", true, FenceVerdict.Verified, "may power it off")]
    [TestCase("Operator", false, FenceVerdict.NotVerified, "UUID could not be compared")]
    [TestCase(null, true, FenceVerdict.NotVerified, "whether the account may")]
    [TestCase("ReadOnly", true, FenceVerdict.Failed, "role ReadOnly")]
    public async Task Check_Account_IsVerifiedOnlyByReading(
        string? role, bool isUuidKnown, FenceVerdict verdict, string text)
    {
        _bmc.Role = role;
        if (isUuidKnown)
            _fence.OnHostUuid(Request.Rid, _bmc.Host.Uuid!.Value);
        var check = await CheckAsync();
        Assert.That(check.Text, Does.Contain(text));
        Assert.That(check.Verdict, Is.EqualTo(verdict));
        Assert.That(_bmc.Requests, Has.All.StartsWith("GET "));
    }

    [Test]
    public async Task Check_NoForceOff_Fails()
    {
        _bmc.Host.ResetTypes = ["On", "GracefulShutdown"];
        Assert.That((await CheckAsync()).Verdict, Is.EqualTo(FenceVerdict.Failed));
        await RefusesAsync("The reset type is not supported");
    }

    [Test]
    public async Task Watch_PasswordHasChanged_WarnsUntilACheckPasses()
    {
        _bmc.AccountPassword = "new";
        using var stop = new CancellationTokenSource();
        var watch = _fence.WatchAsync(static _ => Assert.Fail("It must not isolate the node."), stop.Token);
        Assert.That(() => _log.Lines, Has.Some.Contains($"{Peer} could not be fenced now").After(60_000, 20));
        Assert.That(_fence.Warnings, Has.One.Contains("HTTP status 401"));
        await stop.CancelAsync();
        await watch;
        _bmc.AccountPassword = RedfishService.Password;
        _ = await CheckAsync();
        Assert.That(_fence.Warnings, Is.Empty);
    }

    [TestCase("localhost", true)]
    [TestCase("127.0.0.1", false)]
    public async Task Check_BadRequest_AdvisesManualDnsEntryOnlyForAHostName(string host, bool isAdvised)
    {
        Write(_bmc.Entry().Replace("127.0.0.1", host, StringComparison.Ordinal));
        _bmc.Intercept = static context =>
        {
            context.Response.StatusCode = 400;
            return Task.FromResult(true);
        };
        string text = (await CheckAsync()).Text;
        Assert.That(text, Does.Contain("HTTP status 400"));
        Assert.That(text.Contains("ManualDNSEntry", StringComparison.Ordinal), Is.EqualTo(isAdvised));
    }

    private RedfishFence Create(TimeProvider time, int pollMs = 1)
    {
        var power = new RedfishPower(Limit, time)
        {
            OwnUuid = _ownUuid,
            OwnAddresses = static () => new HashSet<string> { "10.0.1.1" },
            PollInterval = TimeSpan.FromMilliseconds(pollMs),
        };
        return new RedfishFence(FilePath, power, time, _log) { PowerOnDelay = TimeSpan.FromMilliseconds(1) };
    }

    private void Write(string entry, string addresses = Peer)
    {
        File.Delete(FilePath);
        PrivateFile.Create(
            FilePath, Encoding.UTF8.GetBytes($$"""{ {{Account}}, "nodes": { "{{addresses}}": {{entry}} } } // BMCs"""));
    }

    private Task<FenceCheck> CheckAsync() => _fence.CheckAsync(Request.Rid, Peer, CancellationToken.None);

    private async Task FencesAsync()
    {
        var result = await _fence.TryAsync(Request, CancellationToken.None);
        Assert.That(result.IsFenced, Is.True, result.Text);
    }

    private async Task RefusesAsync(string reason)
    {
        string before = _bmc.Host.PowerState;
        var result = await _fence.TryAsync(Request, CancellationToken.None);
        Assert.That(result.Text, Does.Contain(reason).And.Not.Contain("s3cret"));
        Assert.That((result.IsFenced, _bmc.Host.PowerState), Is.EqualTo((false, before)));
    }

    private async Task JoinFailsAsync(string reason)
    {
        var refusal = await Assert.ThrowsAsync<NodeException>(() => _fence.JoinAsync([], CancellationToken.None));
        Assert.That(refusal!.Message, Does.Contain(reason).And.Not.Contain("s3cret"));
    }
}
