using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Extensions.Time.Testing;
using NUnit.Framework;
using ScoutFs.Platform.Threading;
using ScoutFs.Service.Tests.Network;
using ScoutFs.Service.Windows;

namespace ScoutFs.Service.Tests;

/// <summary>Shares come back after a mount, on a model of the Server service.</summary>
internal sealed class SmbSharesTests
{
    private const uint EncryptedAndFiltered = 0x8800;

    private static readonly StoredShare Projects = new(
        "projects",
        ["CATimeout=7", $"CSCFlags={EncryptedAndFiltered}", "MaxUses=9", @"Path=S:\projects", "Remark=a=b", "Type=0"],
        [1, 2, 3]);

    private FakeServer _server = null!;
    private ListLog _log = null!;
    private FakeTimeProvider _time = null!;

    [SetUp]
    public void MakeServer() => (_server, _log, _time) = (new() { Stored = { ["projects"] = Projects } }, new(), new());

    [TestCase(false)]
    [TestCase(true)]
    public async Task Share_MissingOrFromAnEarlierMount_IsServedWithItsSettings(bool isServed)
    {
        if (isServed)
            _server.Served["projects"] = (null, 0);
        await RestoreAsync();
        Assert.That(_server.Served["projects"], Is.EqualTo((Projects, EncryptedAndFiltered)));
        Assert.That(_server.Stored["projects"], Is.SameAs(Projects));
        Assert.That((Projects.Remark, Projects.MaxUses), Is.EqualTo(("a=b", 9U)));
        Assert.That(_log.Lines.Single(), Does.EndWith(@"Shared S:\projects as projects again"));
    }

    [TestCase("S:", @"Path=s:\", true)]
    [TestCase("S:", @"Path=T:\projects", false)]
    [TestCase(@"C:\data", @"Path=C:\Data", true)]
    [TestCase(@"C:\data", @"Path=C:\data2", false)]
    [TestCase(@"C:\data", @"Path=C:\", false)]
    [TestCase("S:", @"Path=S:\a|ServerName=*", true)]
    [TestCase("S:", @"Path=S:\a|ServerName=CLUSTER", false)]
    [TestCase("S:", @"Path=S:\a|Type=1", false)]
    [TestCase("S:", "", false)]
    public async Task Share_OutsideTheMount_IsLeftAlone(string mountPoint, string lines, bool isOnIt)
    {
        _server.Stored["other"] = new("other", lines.Split('|'), null);
        _server.Served["other"] = (null, 0);
        await RestoreAsync(mountPoint);
        Assert.That(_server.Served["other"].Share is not null, Is.EqualTo(isOnIt));
    }

    [TestCase(2116, 0)]
    [TestCase(0, 87)]
    public async Task Share_WithoutItsFolderOrItsFlags_IsNotServedButKeepsItsDefinition(int addError, int flagsError)
    {
        (_server.AddError, _server.FlagsError, _server.Served["projects"]) = (addError, flagsError, (null, 0));
        await RestoreAsync();
        Assert.That(_server.Served, Is.Empty);
        Assert.That(_server.Stored["projects"], Is.SameAs(Projects));
        Assert.That(_log.Lines.Single(), Does.Contain("Warning").And.Contain($"(error {addError + flagsError})"));
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task ServerService_NotRunning_IsAwaitedUntilTheUnmount(bool isUnmounted)
    {
        using var unmounted = new CancellationTokenSource();
        _server.IsRunning = false;
        var restoring = new SmbShares(_server, _time, _log).RestoreAsync("S:", unmounted.Token);
        while (_log.Lines.Count == 0)
            await Task.Delay(1);
        Assert.That(_log.Lines.Single(), Does.Contain("waiting for the Server service"));
        if (isUnmounted)
            await unmounted.CancelAsync();
        _server.IsRunning = true;
        while (!await restoring.EndsWithinAsync(1))
            _time.Advance(SmbShares.RetryInterval);
        await restoring;
        Assert.That(_server.Served, Has.Count.EqualTo(isUnmounted ? 0 : 1));
    }

    private Task RestoreAsync(string mountPoint = "S:") =>
        new SmbShares(_server, _time, _log).RestoreAsync(mountPoint, CancellationToken.None);

    private sealed class FakeServer : ISmbServer
    {
        public Dictionary<string, StoredShare> Stored { get; } = [];

        // Without a share: it was created before this mount.
        public Dictionary<string, (StoredShare? Share, uint Flags)> Served { get; } = [];

        public bool IsRunning { get; set; } = true;

        public int AddError { get; set; }

        public int FlagsError { get; set; }

        public IReadOnlyList<StoredShare> ListStored() => [.. Stored.Values];

        public void Store(StoredShare share) => Stored[share.Name] = share;

        public int Delete(string name) => !IsRunning ? 2114 : Served.Remove(name) && Stored.Remove(name) ? 0 : 2310;

        public int Add(StoredShare share)
        {
            if (AddError != 0)
                return AddError;
            Stored[share.Name] = share with { Lines = [$"Path={share.Path}"] };
            var served = share.Flags == 0 ? share : share with { Security = [] };
            return Served.TryAdd(share.Name, (served, 0)) ? 0 : 2118;
        }

        public int SetFlags(StoredShare share)
        {
            if (FlagsError == 0)
                Served[share.Name] = (Served[share.Name].Share, share.Flags);
            return FlagsError;
        }

        public int SetSecurity(StoredShare share)
        {
            Assert.That(Served[share.Name].Flags, Is.EqualTo(share.Flags), "Clients are admitted too early.");
            Served[share.Name] = (share, share.Flags);
            return 0;
        }
    }
}
