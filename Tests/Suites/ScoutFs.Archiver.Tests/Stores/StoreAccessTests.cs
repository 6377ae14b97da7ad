using System;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using Amazon.Runtime;
using NUnit.Framework;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;
using ScoutFs.Platform.Files;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>What a store that is not there, or not ours, says.</summary>
internal sealed class StoreAccessTests
{
    [Test]
    public void Directory_ThatIsNotThere_IsNotMade()
    {
        string path = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        var exception = Assert.Throws<StoreException>(() => new DirectoryStore(path, TimeProvider.System));
        Assert.That(exception.Message, Does.Contain(path));
        Assert.That(Directory.Exists(path), Is.False);
    }

    [TestCase("same", 4, true)]
    [TestCase("other", 4, false)]
    [TestCase("same", 2, false)]
    [TestCase("same", StoreMark.PlacementFormat, true)]
    [TestCase("same", StoreMark.PlacementFormat + 1, false)]
    public async Task Directory_WhoseMarkIsReplaced_StaysUsableOnlyAfterAnUpgrade(string id, int format, bool isUsable)
    {
        string root = Directory.CreateTempSubdirectory("scoutfs-store-").FullName;
        try
        {
            using var other = new DirectoryStore(root, TimeProvider.System);
            await new StoreMark { Format = 3, Id = "same" }.WriteAsync(other, default);
            using var store = new DirectoryStore(root, TimeProvider.System);

            await new StoreMark { Format = format, Id = id }.WriteAsync(other, default);

            await Assert.ThatAsync(
                () => store.WriteTextAsync("a", "", default),
                isUsable ? Throws.Nothing : Throws.TypeOf<StoreException>());
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }

    [TestCase("")]
    [TestCase("store")]
    [TestCase("store/volumes")]
    [TestCase("store/volumes/1")]
    [Platform("Linux")]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public async Task Directory_ThatIsDenied_IsNeitherMissingNorEmpty(string denied)
    {
        const UnixFileMode Open = (UnixFileMode)0b111_101_101;
        const int Nobody = 65534;
        string top = Directory.CreateTempSubdirectory("scoutfs-store-").FullName;
        string root = Path.Combine(top, "store");
        await File.WriteAllTextAsync(Directory.CreateDirectory($"{root}/volumes/1").FullName + "/a", "");
        foreach (string folder in Directory.GetDirectories(top, "*", SearchOption.AllDirectories).Append(top))
            File.SetUnixFileMode(folder, Open);

        // The names in it can be read, but the files cannot be looked up.
        File.SetUnixFileMode(Path.Combine(top, denied), (UnixFileMode)0b100_100_100);
        try
        {
            var exception = await Assert.ThrowsAsync<StoreException>(ListAsync);
            string advice = Environment.IsPrivilegedProcess ? "Give" : "It is closed to";
            Assert.That(exception.Message, Does.Contain("is denied").And.Contain($"{advice} {Environment.UserName}"));
            Assert.That(exception.IsMissing, Is.False);
        }
        finally
        {
            File.SetUnixFileMode(Path.Combine(top, denied), Open);
            Directory.Delete(top, recursive: true);
        }

        // It completes synchronously, so the thread's UID applies throughout. Only root can change that, and needs to.
        async Task ListAsync()
        {
            int own = SetThreadUser(Nobody);
            try
            {
                using var store = new DirectoryStore(root, TimeProvider.System);
                _ = await store.ListAsync("volumes/1/", CancellationToken.None).ToListAsync();
            }
            finally
            {
                _ = SetThreadUser(own);
            }
        }
    }

    [TestCase(@"D:\a\b", ExpectedResult = @"\\?\D:\a\b")]
    [TestCase(@"\\server\share\b", ExpectedResult = @"\\?\UNC\server\share\b")]
    [TestCase(@"\\?\D:\b", ExpectedResult = @"\\?\D:\b")]
    public string Rename_OnWindows_UsesExtendedLengthPaths(string path) => DurableFiles.ToLongPath(path);

    /// <summary>The disk of an archive goes away while it is in use; an empty directory is left.</summary>
    [Test]
    public async Task Directory_WhoseDiskIsUnmounted_IsNoEmptyArchive()
    {
        string disk = Directory.CreateTempSubdirectory("scoutfs-store-").FullName;
        string elsewhere = disk + "-elsewhere";
        try
        {
            using var store = new DirectoryStore(disk, TimeProvider.System);
            await store.EnsureMarkAsync();
            await WriteAsync(store, "volumes/a");
            Directory.Move(disk, elsewhere);
            _ = Directory.CreateDirectory(disk);

            string[] refusals =
            [
                (await Assert.ThrowsAsync<StoreException>(() => WriteAsync(store, "volumes/b"))).Message,
                (await Assert.ThrowsAsync<StoreException>(() => store.FlushAsync(CancellationToken.None))).Message,
                (await Assert.ThrowsAsync<StoreException>(
                    async () => await store.ListAsync("volumes/", CancellationToken.None).ToListAsync())).Message,
                (await Assert.ThrowsAsync<StoreException>(
                    () => store.FindLengthAsync("volumes/a", CancellationToken.None))).Message,
            ];
            Assert.That(refusals, Is.All.Contain(disk).And.All.Contain("Mount its disk"));
            var missing = await Assert.ThrowsAsync<StoreException>(
                () => store.OpenAsync("volumes/a", 0, null, CancellationToken.None));
            Assert.That(missing.IsMissing, Is.False, "Nobody's wait may end with an error for that");
            Assert.That(Directory.GetFileSystemEntries(disk), Is.Empty);

            Directory.Delete(disk);
            Directory.Move(elsewhere, disk);
            Assert.That(await store.FindLengthAsync("volumes/a", CancellationToken.None), Is.EqualTo(3));
            await WriteAsync(store, "volumes/b");
        }
        finally
        {
            Directory.Delete(disk, recursive: true);
            if (Directory.Exists(elsewhere))
                Directory.Delete(elsewhere, recursive: true);
        }
    }

    /// <summary>A disk takes bytes, and cannot write them later.</summary>
    [Test]
    [Platform("Linux")]
    public async Task Object_ThatDidNotReachTheDisk_GetsNoName()
    {
        using var disk = FailingDisk.TryMake();
        if (disk is null)
            Assert.Ignore("That needs root, loop devices and mkfs.ext4.");
        using var store = new DirectoryStore(disk!.Path, TimeProvider.System);
        await using (var writer = store.Create("volumes/a", FailingDisk.Bytes))
        {
            for (int i = 0; i < FailingDisk.Bytes; i += 1 << 20)
                await writer.WriteAsync(new byte[1 << 20], CancellationToken.None);
            _ = await Assert.ThrowsAsync<StoreException>(() => writer.CompleteAsync(CancellationToken.None));
        }

        Assert.That(File.Exists(Path.Combine(disk.Path, "volumes/a")), Is.False);
    }

    [Test]
    [Platform("Linux")]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public async Task Directory_WithContentsOfAllUsers_IsForTheArchiverAlone()
    {
        string root = Directory.CreateTempSubdirectory("scoutfs-store-").FullName;
        try
        {
            using var store = new DirectoryStore(root, TimeProvider.System);
            await WriteAsync(store, "volumes/a");
            const UnixFileMode Others = (UnixFileMode)0b000_111_111;
            Assert.That(File.GetUnixFileMode(Path.Combine(root, "volumes")) & Others, Is.EqualTo(UnixFileMode.None));
            Assert.That(File.GetUnixFileMode(Path.Combine(root, "volumes/a")) & Others, Is.EqualTo(UnixFileMode.None));
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }

    [Test]
    public async Task S3_WithWrongKeysOrBucket_SaysSo()
    {
        using var server = await S3Server.StartAsync("archive");
        var place = new S3Location(server.Endpoint, "us-east-1", "archive", "");
        using var stranger = new S3Store(place, new BasicAWSCredentials("nobody", "nothing"));
        var refused = await Assert.ThrowsAsync<StoreException>(
            () => stranger.OpenAsync("key", 0, null, CancellationToken.None));
        Assert.That(refused.Message, Does.Contain("rejects the credentials").And.Not.Contain("nothing"));

        using var lost = server.OpenStore("other", "");
        var missing = await Assert.ThrowsAsync<StoreException>(
            async () => await lost.ListAsync("", CancellationToken.None).ToListAsync());
        Assert.That(missing.Message, Does.Contain("no bucket other"));
    }

    [Test]
    public void Credentials_InASectionOfAFile_AreFound()
    {
        string file = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        File.WriteAllText(file, "[archive]\naws_access_key_id = id\naws_secret_access_key = secret\n");
        try
        {
            var keys = S3Credentials.Read(file, "archive").GetCredentials();
            Assert.That((keys.AccessKey, keys.SecretKey), Is.EqualTo(("id", "secret")));
            var exception = Assert.Throws<StoreException>(() => S3Credentials.Read(file, "default"));
            Assert.That(exception.Message, Does.Contain("[default]").And.Not.Contain("secret\n"));
        }
        finally
        {
            File.Delete(file);
        }
    }

    [DllImport("libc", EntryPoint = "setfsuid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetThreadUser(int uid);

    private static async Task WriteAsync(DirectoryStore store, string key)
    {
        await using var writer = store.Create(key, 3);
        await writer.WriteAsync(new byte[] { 1, 2, 3 }, CancellationToken.None);
        await writer.CompleteAsync(CancellationToken.None);
    }
}
