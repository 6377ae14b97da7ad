using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Platform.Text;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Offline.Read;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Engine.Tests.Inodes;

/// <summary>File operations neither list nor change the volume's settings.</summary>
internal sealed class VolumeSettingsTests : MountedFixture
{
    [Test]
    public async Task Listings_OfTheRoot_HaveNoSetting()
    {
        await SetAllAsync("kept");
        await SetXattrAsync(Root, "user.own", "1");
        await SyncAsync();
        var (_, listed) = await Fs.ListXattrsAsync(Root, None);
        Assert.That(listed.Select(static xattr => xattr.Name), Is.EqualTo([Name("user.own")]));
        var hidden = new List<ListedXattr>();
        Assert.That(await Fs.ListHiddenXattrsAsync(Root, 0, 0, hidden, 4096, None), Is.EqualTo(FsError.None));
        Assert.That(hidden, Is.Empty);

        using var volume = await OfflineVolume.OpenAsync(Meta, data: null, OfflineVolume.DefaultCacheBytes, None);
        using var reader = new VolumeReader(volume);
        Assert.That(await reader.ListXattrsAsync(Root, None), Has.Count.EqualTo(1));
    }

    [Test]
    public async Task FileOperations_OnASetting_ChangeNothing()
    {
        foreach (string name in StoredSettings.NamesOf(Fs.Fsid))
            Assert.That(await TrySetXattrAsync(Root, name, Name("planted")), Is.EqualTo(FsError.NotPermitted), name);
        await SetAllAsync("kept");
        foreach (string name in StoredSettings.NamesOf(Fs.Fsid))
        {
            Assert.That(await TrySetXattrAsync(Root, name, Name("else")), Is.EqualTo(FsError.NotPermitted), name);
            Assert.That(await TrySetXattrAsync(Root, name, null), Is.EqualTo(FsError.NotPermitted), name);
        }

        foreach (string name in SettingNames.All)
        {
            var (error, _) = await Fs.SetAttributesAsync(Root, new() { Xattrs = [new(Name(name), null)] }, None);
            Assert.That(error, Is.EqualTo(FsError.NotPermitted), name);
            await SetXattrAsync(Root, name, "kept");
            Assert.That((await Fs.GetXattrAsync(Root, Name(name), None)).Value, Is.EqualTo(Name("kept")), name);
        }
    }

    [Test]
    public async Task NameOfASetting_OnAnotherDirectory_IsAnOrdinaryXattr()
    {
        ulong ino = await MakeDirectoryAsync("backup");
        await SetXattrAsync(ino, SettingNames.Revoked, "a");
        Assert.That((await Fs.ListXattrsAsync(ino, None)).Names, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Change_AfterAConcurrentOne_IsComputedAgain()
    {
        // The other change usually takes effect first. If it has to wait, it comes second, and the race is repeated.
        int decisions = 0;
        for (int race = 0; race < 100 && decisions < 2; race++)
        {
            Assert.That(await Fs.Settings.SetAsync(SettingNames.Revoked, null, None), Is.EqualTo(FsError.None));
            decisions = 0;
            Task<FsError>? other = null;
            var error = await Fs.Settings.ChangeAsync(
                stored =>
                {
                    decisions++;
                    other ??= Fs.Settings.SetAsync(SettingNames.Revoked, Name("a"), None).AsTask();
                    return [new(SettingNames.Revoked, [.. stored.Find(SettingNames.Revoked)?.Value ?? [], (byte)'b'])];
                },
                None);
            Assert.That(error.Or(await other!), Is.EqualTo(FsError.None));
            var (_, current) = await Fs.GetXattrAsync(Root, Name(SettingNames.Revoked), None);
            Assert.That(Encoding.ASCII.GetString(current), Is.EqualTo(decisions == 1 ? "a" : "ab"));
        }

        await CrashAndMountAsync();
        var (_, value) = await Fs.GetXattrAsync(Root, Name(SettingNames.Revoked), None);
        Assert.That(Encoding.ASCII.GetString(value), Is.EqualTo("ab"));
    }

    [Test]
    public async Task Change_OfASecuritySetting_ChangesItsBackupToo()
    {
        const string name = SettingNames.ClusterJoin;
        const int longest = FormatConstants.MaxXattrValueBytes - sizeof(ulong);
        Assert.That(await Fs.Settings.SetAsync(name, Random(longest + 1), None), Is.EqualTo(FsError.FileTooLarge));
        foreach (byte[]? value in new[] { Random(longest), Random(9), null })
        {
            Assert.That(await Fs.Settings.SetAsync(name, value, None), Is.EqualTo(FsError.None));
            StoredSettings stored = null!;
            _ = await Fs.Settings.ChangeAsync(
                found =>
                {
                    stored = found;
                    return [];
                },
                None);
            Assert.That(stored.Find(name)?.Value, Is.EqualTo(value));
            Assert.That(stored.FindBackup(name)?.Value, Is.EqualTo(value));
            Assert.That(stored.FindBackup(name)?.Id, Is.EqualTo(stored.Find(name)?.Id));
        }
    }

    private async Task SetAllAsync(string value) => Assert.That(
        await Fs.Settings.ChangeAsync(
            _ => [.. SettingNames.All.Select(name => new SettingChange(name, Name(value)))], None),
        Is.EqualTo(FsError.None));
}
