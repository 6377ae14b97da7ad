using System;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Ownership;

/// <summary>A store that has lost what a tag names is seen as rolled back.</summary>
internal sealed class VolumeEpochTests
{
    [Test]
    public async Task Store_FromABackupDuringThePassThatTaggedAFile_IsRepaired(
        [Values] bool hasContainers, [Values] bool hasData)
    {
        var site = await SimulatedSite.BeginAsync("a", hasContainers);
        Action? restore = null;
        site.Disks['a'].Accepts = key =>
        {
            if ((hasData ? ObjectKind.Part : ObjectKind.Data).Has(key))
                restore ??= site.Disks['a'].TakeBackup();
            return true;
        };
        site.Write(13);
        Assert.That(await site.CommandAsync("archive file13"), Is.Zero);
        restore!();

        _ = await site.RunOnceAsync();
        Assert.That(await site.ListIntactAsync('a'), Does.Contain(13UL));
        Assert.That(site.Said, Has.Some.Contain("was rolled back"));
    }
}
