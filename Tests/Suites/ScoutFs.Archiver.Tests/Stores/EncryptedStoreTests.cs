using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Age;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Tests.Simulated;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>The age format, and the difference between damage and a wrong key.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class EncryptedStoreTests : IDisposable
{
    private const int Chunk = 65_536;

    private readonly SimulatedStore _medium = new();
    private readonly MemorySecrets _host = new();
    private readonly string _directory = Directory.CreateTempSubdirectory("scoutfs-age-").FullName;

    private EncryptedStore Store => new(_medium, MemorySecrets.KeyFile, _host);

    private KeyHolders Holders => Store.Keyring.Holders;

    [SetUp]
    public Task SetUpAsync() => _host.EncryptAsync(_medium);

    public void Dispose()
    {
        _medium.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    public void PlainLength_WithStrayBytesAtTheEnd_Differs(
        [Values(0, 5, 65_536)] int length, [Values(1, 16)] int stray) =>
        Assert.That(AgeHeader.PlainLengthOf(AgeHeader.StoredLengthOf(length) + stray), Is.Not.EqualTo(length));

    [Test]
    public async Task AgeProgram_AndTheStore_ReadEachOther(
        [Values(0, 1, Chunk - 1, Chunk, Chunk + 1, 40 * Chunk)] int length)
    {
        byte[] bytes = await WriteAsync("ours", length);
        await File.WriteAllTextAsync(Path.Join(_directory, "recovery"), _host.Files[_host.RecoveryFile]);
        byte[] key = await RunAgeAsync("-d -i recovery", _medium.Objects["keys/recovery.age"]);
        await File.WriteAllBytesAsync(Path.Join(_directory, "key"), key);
        await PutAsync("theirs", await RunAgeAsync($"-r {_host.KeyOf(MemorySecrets.KeyFile).Recipient}", bytes));

        Assert.That((await RunAgeAsync("-d -i key", _medium.Objects["ours"])).SequenceEqual(bytes));
        Assert.That((await ReadAsync("theirs")).SequenceEqual(bytes));
        Assert.That((await ReadAsync("theirs", length / 2)).SequenceEqual(bytes.AsSpan(length / 2)));
        Assert.That(await Store.FindLengthAsync("theirs", default), Is.EqualTo(length));
    }

    [Test]
    public async Task AgeProgram_WithSeveralRecipients_WritesAnAcceptedFile()
    {
        byte[] bytes = RandomNumberGenerator.GetBytes(3 * Chunk);
        string own = _host.KeyOf(MemorySecrets.KeyFile).Recipient;
        byte[] stored = await RunAgeAsync($"-r {AgeIdentity.New().Recipient} -r {own}", bytes);
        await PutAsync("key", stored);

        Assert.That((await ReadAsync("key")).SequenceEqual(bytes));
        Assert.That((await ReadAsync("key", Chunk + 5)).SequenceEqual(bytes.AsSpan(Chunk + 5)));
        long? reported = await Store.FindLengthAsync("key", default);
        foreach (int error in new[] { -1, 0, 1 })
        {
            Assert.That(
                await Store.HasLengthAsync("key", reported, bytes.Length + error, default), Is.EqualTo(error == 0));
        }

        stored[40] = (byte)(stored[40] == 'A' ? 'B' : 'A');
        await AssertDamagedAsync(stored);
    }

    [Test]
    public void Cipher_WithoutThePlatform_IsTheSame([Values(0, 100, Chunk)] int length)
    {
        byte[] key = RandomNumberGenerator.GetBytes(32), plain = RandomNumberGenerator.GetBytes(length);
        byte[] one = new byte[length + 16], other = new byte[length + 16], back = new byte[length];
        using ChunkCipher platform = new(key), portable = new(key, isPortable: true);

        _ = (platform.Encrypt(300, true, plain, one), portable.Encrypt(300, true, plain, other));

        Assert.That(one.SequenceEqual(other) && portable.TryDecrypt(300, true, one, back) && back.SequenceEqual(plain));
        Assert.That(portable.TryDecrypt(300, false, one, back), Is.False);
    }

    [Test]
    public async Task Object_WithAnyByteChangedOrCut_IsUnreadable()
    {
        _ = await WriteAsync("key", 3);
        byte[] stored = _medium.Objects["key"];
        for (int at = 0; at < stored.Length; at++)
        {
            await AssertDamagedAsync(stored[..at]);
            await AssertDamagedAsync([.. stored[..at], (byte)(stored[at] ^ 1), .. stored[(at + 1)..]]);
        }
    }

    [Test]
    public async Task Object_ThatIsSwappedOrHasOtherChunks_IsUnreadable()
    {
        _ = (await WriteAsync("key", 3 * Chunk), await WriteAsync("other", 3 * Chunk));
        byte[] stored = _medium.Objects["key"];
        byte[][] chunks = [.. stored[184..].Chunk(Chunk + 16)];

        await AssertDamagedAsync(_medium.Objects["other"]);
        await AssertDamagedAsync([.. stored, 0]);
        await AssertDamagedAsync([.. stored[..184], .. chunks[0], .. chunks[1]]);
        await AssertDamagedAsync([.. stored[..184], .. chunks[1], .. chunks[0], .. chunks[2]]);
        Assert.That(await ReadAsync("key", 2 * Chunk), Has.Length.EqualTo(Chunk), "the intact chunk");
    }

    [Test]
    public async Task Write_ThatIsRepeated_HasAnotherFileKey()
    {
        _ = await WriteAsync("key", 20);
        byte[] first = _medium.Objects["key"];
        _ = await WriteAsync("key", 20);

        Assert.That(_medium.Objects["key"][184..], Is.Not.EqualTo(first[184..]));
    }

    [Test]
    public async Task Range_FarFromTheHeader_TakesOneRoundTrip()
    {
        _ = await WriteAsync("key", 3 * Chunk);
        using var slow = new DelayedStore(_medium);
        using var store = new EncryptedStore(slow, MemorySecrets.KeyFile, _host);
        _ = await store.Keyring.RequireAsync(default);
        var trip = new TaskCompletionSource();

        slow.Trip = trip.Task;
        var opening = store.OpenAsync("key", 2 * Chunk, 1, default);
        slow.Trip = Task.FromException(new IOException("A second round trip."));
        trip.SetResult();

        await using var stream = await opening;
        Assert.That(await stream.ReadAsync(new byte[1]), Is.EqualTo(1));
    }

    [Test]
    public async Task Key_ThatDoesNotFit_IsAnOutageThatNamesTheRightOne(
        [Values("wrong", "mistyped", "missing", "unset")] string kind)
    {
        _ = await WriteAsync("key", 3);
        string id = _host.KeyOf(MemorySecrets.KeyFile).Id, text = _host.Files[MemorySecrets.KeyFile];
        _host.Files[MemorySecrets.KeyFile] = kind == "wrong" ? AgeIdentity.New().ToFile("") : text[..^2];
        if (kind == "missing")
            _host.Files.Clear();
        var before = _medium.Objects.ToList();

        foreach (var call in kind == "unset" ? [() => StoreMark.FindAsync(_medium, default)]
            : new Func<Task>[] { () => ReadAsync("key"), () => WriteAsync("key", 1), () => SetUpAsync() })
        {
            var failure = (StoreException?)await Attempt.OnStoreAsync(call);
            Assert.That(failure?.IsLoss, Is.False);
            Assert.That($"{failure}", Does.Contain(id).And.Not.Contain(text[^30..^10]));
        }

        Assert.That(_medium.Objects.ToList(), Is.EqualTo(before));
    }

    [Test]
    public async Task Store_ThatGetsAnotherKeyWhileInUse_IsNotDamaged()
    {
        using var running = Store;
        _ = await running.Keyring.Holders.ProveAsync(_host.KeyOf(_host.RecoveryFile), default);
        await Task.WhenAll(_medium.Objects.Keys.ToList().Select(key => _medium.DeleteAsync(key, default)));
        await (await new MemorySecrets().EncryptAsync(_medium)).WriteTextAsync("key", "text", default);

        Assert.That(await running.FindRecoveryFaultAsync(default), Is.Not.Null);
        Assert.That(
            (await Assert.ThrowsAsync<StoreException>(() => running.ReadTextAsync("key", default))).IsLoss, Is.False);
    }

    [Test]
    public async Task Proof_EndsWithDamageToAnyOfItsObjects_WhichAnotherProofRepairs(
        [Values("age", "2.age", "record")] string part, [Values] bool isDeleted)
    {
        var recovery = _host.KeyOf(_host.RecoveryFile);
        Assert.That(await Holders.ProveAsync(_host.KeyOf(MemorySecrets.KeyFile), default), Is.Null);
        Assert.That(await Store.FindRecoveryFaultAsync(default), Does.Contain("No recovery key has been proven"));
        _ = await Holders.ProveAsync(recovery, default);
        _host.Files[MemorySecrets.KeyFile] = _host.Files[_host.RecoveryFile];

        string key = $"keys/recovery.{part}";
        await (isDeleted ? _medium.DeleteAsync(key, default) : PutAsync(key, [1]));

        Assert.That(await Store.FindRecoveryFaultAsync(default), Does.Contain("are damaged"));
        _ = await Holders.ProveAsync(recovery, default);
        Assert.That(await Store.FindRecoveryFaultAsync(default), Is.Null);
    }

    [Test]
    public async Task OperatorKey_OpensTheStoreUntilItIsRemoved_WithoutARewrite()
    {
        byte[] bytes = await WriteAsync("key", 3), stored = _medium.Objects["key"];
        var (alice, holders) = (AgeIdentity.New(), Holders);
        await holders.AddAsync("alice", alice.Recipient, default);
        _ = await holders.ProveAsync(_host.KeyOf(_host.RecoveryFile), default);
        _host.Files[MemorySecrets.KeyFile] = alice.ToFile("");

        Assert.That(await ReadAsync("key"), Is.EqualTo(bytes));
        foreach (string needed in new[] { "recovery", "alice" })
            _ = await Assert.ThrowsAsync<StoreException>(() => Store.Keyring.RemoveAsync(needed, default));
        await holders.RemoveAsync("alice", default);

        Assert.That((await Assert.ThrowsAsync<StoreException>(() => ReadAsync("key"))).IsLoss, Is.False);
        Assert.That(_medium.Objects["key"], Is.SameAs(stored));
    }

    [Test]
    public async Task SetUp_AfterTheLossOfTheMark_TakesOnlyTheSameKey()
    {
        byte[] bytes = await WriteAsync("key", 3);
        await _medium.DeleteAsync(StoreMark.Key, default);

        _ = await Assert.ThrowsAsync<StoreException>(() => new MemorySecrets().EncryptAsync(_medium));
        await SetUpAsync();

        Assert.That(await ReadAsync("key"), Is.EqualTo(bytes));
    }

    [Test]
    public async Task SetUp_OfAnotherStore_ReusesNeitherARecoveryKeyNorItsName()
    {
        using SimulatedStore second = new(), third = new();
        string first = _host.RecoveryFile;
        _ = _host.Files.Remove(first, out string? recovery);

        _ = await _host.EncryptAsync(second);
        _host.Files[MemorySecrets.KeyFile] = recovery!;

        Assert.That(_host.RecoveryFile, Is.Not.EqualTo(first));
        _ = await Assert.ThrowsAsync<StoreException>(() => _host.EncryptAsync(third));
        Assert.That(third.Objects, Is.Empty);
    }

    [Test]
    public async Task Salvage_OfADamagedObject_LosesOnlyThatChunk([Values(0, 1, 2)] int chunk)
    {
        byte[] bytes = await WriteAsync("key", 3 * Chunk);
        _medium.Objects["key"][1000 + (chunk * Chunk)] ^= 1;
        bytes.AsSpan(chunk * Chunk, Chunk).Clear();
        using var read = new MemoryStream();

        await new SalvageStream(Store, "key").CopyToAsync(read);

        Assert.That(read.ToArray().SequenceEqual(bytes));
    }

    [Test]
    public async Task KeyFile_AsPeopleSaveIt_IsRead([Values("utf-8", "utf-16", "utf-16BE")] string encoding)
    {
        var (key, path) = (AgeIdentity.New(), Path.Join(_directory, "key"));
        string text = key.ToFile("Key").ReplaceLineEndings(" \r\n").ToLowerInvariant();
        await File.WriteAllTextAsync(path, text, Encoding.GetEncoding(encoding));

        Assert.That(new SecretFiles().ReadKeys(path, isConfigured: false)?.Single().Id, Is.EqualTo(key.Id));
        _ = Assert.Throws<StoreException>(() => new SecretFiles().Create(path, "other"));
    }

    private Task<bool> PutAsync(string key, byte[] stored) => _medium.WriteAsync(key, 0, [stored], true, default);

    private async Task AssertDamagedAsync(byte[] stored)
    {
        await PutAsync("key", stored);
        Assert.That((await Assert.ThrowsAsync<StoreException>(() => ReadAsync("key"))).IsUnreadable);
    }

    private async Task<byte[]> WriteAsync(string key, int length)
    {
        byte[] bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        _ = await Store.WriteAsync(key, length, bytes.Chunk(200_000), mayReplace: true, default);
        return bytes;
    }

    private async Task<byte[]> ReadAsync(string key, long offset = 0)
    {
        await using var stream = await Store.OpenAsync(key, offset, null, default);
        using var bytes = new MemoryStream();
        await stream.CopyToAsync(bytes);
        return bytes.ToArray();
    }

    private async Task<byte[]> RunAgeAsync(string options, byte[] input)
    {
        await File.WriteAllBytesAsync(Path.Join(_directory, "in"), input);
        string program = InstalledProgram.Require("age", "apt install age");
        using var age = Process.Start(new ProcessStartInfo(program, $"{options} in")
        {
            WorkingDirectory = _directory,
            RedirectStandardOutput = true,
        })!;
        using var output = new MemoryStream();
        await age.StandardOutput.BaseStream.CopyToAsync(output);
        await age.WaitForExitAsync();
        Assert.That(age.ExitCode, Is.Zero);
        return output.ToArray();
    }

    private sealed class DelayedStore(IObjectStore inner) : OwningStore(inner)
    {
        public override async Task<Assessment?> AssessAsync(string key, CancellationToken cancellationToken) =>
            await (await GetInnerAsync(cancellationToken)).AssessAsync(key, cancellationToken);

        public Task Trip { get; set; } = Task.CompletedTask;

        protected override async ValueTask<IObjectStore> GetInnerAsync(CancellationToken cancellationToken)
        {
            await Trip;
            return Inner;
        }
    }
}
