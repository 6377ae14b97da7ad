using System;
using System.Net;
using System.Net.Http;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Hosting;
using ScoutFs.Archiver.Service;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Tests.Hosting;

/// <summary>What <c>run</c> serves on its metrics port.</summary>
[CancelAfter(120_000)]
internal sealed class ArchiverServiceTests
{
    [Test]
    public async Task Health_WithAProblemOfAFile_HasItsCodeButNoName(CancellationToken end)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        site.Volume.Node = site.Volume.Node with { Problems = [new("writes-lost", "/secret was not written.")] };
        using var mover = site.MakeMover(site.Time);
        await mover.Health.CheckAsync(end);

        var (status, text) = await GetAsync(site, mover, "healthz", end);

        Assert.That(status, Is.EqualTo(HttpStatusCode.ServiceUnavailable));
        Assert.That(text, Does.Not.Contain("secret").And.StartWith("writes-lost: "));
    }

    [Test]
    public async Task Lag_AfterARestartDuringAnOutage_HasNoSample(CancellationToken end)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        site.Write(13);
        site.Time.Advance(TimeSpan.FromDays(1));

        var (_, text) = await GetAsync(site, mover: null, "metrics", end);

        Assert.That(
            text, Does.Not.Contain("\nscoutfs_archiver_lag_seconds ").And.Contain("\nscoutfs_archiver_healthy 0\n"));
    }

    [Test]
    public async Task Lag_AfterAPass_IsItsAge(CancellationToken end)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers: false);
        using var mover = site.MakeMover(site.Time);
        await mover.RunOnceAsync(end);
        site.Time.Advance(TimeSpan.FromHours(1));

        var (_, text) = await GetAsync(site, mover, "metrics", end);

        Assert.That(text, Does.Contain("\nscoutfs_archiver_lag_seconds 3600\n"));
    }

    private static async Task<(HttpStatusCode Status, string Text)> GetAsync(
        SimulatedSite site, Mover? mover, string page, CancellationToken end)
    {
        var host = new HostWithoutStore(site, FindEndPoint());
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(end);
        await using var service = new ArchiverService(null, site.Report, () => mover, host);
        var opening = service.OpenAsync(stop.Token);
        await host.Attempted.Task.WaitAsync(end);
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var response = await client.GetAsync(new Uri($"http://{host.Address}/{page}"), end);
        await stop.CancelAsync();
        _ = await opening;
        return (response.StatusCode, await response.Content.ReadAsStringAsync(end));
    }

    private static IPEndPoint FindEndPoint()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return (IPEndPoint)socket.LocalEndPoint!;
    }

    private sealed class HostWithoutStore(SimulatedSite site, IPEndPoint address) : ArchiverHost
    {
        public IPEndPoint Address => address;

        /// <summary>The service listens before it opens anything.</summary>
        public TaskCompletionSource Attempted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override TimeProvider Time => site.Time;

        public override ArchiverSettings ReadSettings(string? file) =>
            site.MoverSettings with { MetricsAddress = address };

        public override IObjectStore OpenMedium(StoreSettings settings)
        {
            _ = Attempted.TrySetResult();
            throw new StoreException("It is down.");
        }

        public override Task<IArchiveVolume> OpenVolumeAsync(
            string mountPoint, string archiveId, CancellationToken cancellationToken) =>
            Task.FromResult<IArchiveVolume>(site.Volume);
    }
}
