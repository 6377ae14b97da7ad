using System;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Settings;
using ScoutFs.Testing.Windows.Drives;

namespace ScoutFs.Driver.Tests.WinFsp.Programs;

/// <summary>An archive agent with slow media extends the default timeout of recalls.</summary>
[TestFixture(false)]
[TestFixture(true)]
internal sealed class ExtendedWaitTests(bool usesWaitVolume) : PacedDriveFixture
{
    private const uint FileIsOffline = 4350;

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    protected override WinFspOptions Options => base.Options with
    {
        AlwaysRecallPrograms = [],
        UsesWaitVolume = usesWaitVolume,
        IsRecallLimitExplicit = TestContext.CurrentContext.Test.MethodName == nameof(Read_WithAnExplicitLimit_TimesOut),
    };

    [SetUp]
    public void CreateUnrelatedFile()
    {
        Kernel.Caller = SimulatedDrive.System;
        Write(@"X:\other", "text");
    }

    [Test]
    public async Task ReadsAndAWrite_DuringAMountOfFourMinutes_SucceedAndDelayNothingElse()
    {
        var files = new OfflineFile[20];
        for (int i = 0; i < files.Length; i++)
            files[i] = await MakeOfflineAsync($"{i}");
        var changed = await MakeOfflineAsync("changed");
        Mount.ExtendWaits(Hour);
        Task<uint>[] reads = [.. files.Select((file, i) => ReadAsync($"{i}", file))];
        var writing = StartAsync(
            () => TryOpen(@"X:\changed", out var handle, ReadWrite) | Calls.WriteFile(handle!, "new"u8, out _, 0));
        ExpectWaiting(changed);

        for (int minute = 0; minute < 4; minute++)
        {
            Mount.ExtendWaits(Hour);
            UseDriveFor(seconds: 60);
            Assert.That(Clock.Promptly(() => Stat(@"X:\0").Size), Is.EqualTo(3 * Page));
        }

        foreach (var file in files.Append(changed))
            await StageAsync(file);
        Expect(await Task.WhenAll([.. reads, writing]));
    }

    [Test]
    public async Task Read_ThatBeganBeforeTheExtension_IsExtended()
    {
        var file = await MakeOfflineAsync("f");
        var reading = ReadAsync("f", file);
        Mount.ExtendWaits(Hour);
        UseDriveFor(seconds: 60);
        await StageAsync(file);
        Expect(await reading);
    }

    [TestCase(0, 20)]
    [TestCase(100, 100)]
    [TestCase(3600, 180)]
    public async Task Read_AfterOneExtension_TimesOutAtItsLimitOrExpiry(int limitSeconds, int expectedSeconds)
    {
        Mount.ExtendWaits(TimeSpan.FromSeconds(limitSeconds));
        await ExpectTimeoutAsync(ReadAsync("f", await MakeOfflineAsync("f")), expectedSeconds);
    }

    [Test]
    public async Task Read_WithAnExplicitLimit_TimesOut()
    {
        Mount.ExtendWaits(Hour);
        await ExpectTimeoutAsync(ReadAsync("f", await MakeOfflineAsync("f")), seconds: 20);
    }

    [Test]
    public async Task SizeChange_WhichBlocksADispatcherThread_IsExtendedToo()
    {
        var file = await MakeOfflineAsync("f");
        var handle = Open(@"X:\f", ReadWrite);
        Mount.ExtendWaits(Hour);
        var resizing = StartAsync(() => Calls.SetEndOfFile(handle, 1));
        ExpectWaiting(file);
        UseDriveFor(seconds: 60);
        await StageAsync(file);
        Clock.Until(() => resizing.IsCompleted);
        Expect(await resizing);
    }

    private async Task ExpectTimeoutAsync(Task<uint> call, int seconds)
    {
        UseDriveFor(seconds - 10);
        Assert.That(call.IsCompleted, Is.False);
        UseDriveFor(10);
        Clock.Until(() => call.IsCompleted);
        Assert.That(await call, Is.EqualTo(FileIsOffline));
    }

    private Task<uint> ReadAsync(string name, OfflineFile file)
    {
        var reading = StartAsync(() =>
        {
            byte[] read = new byte[file.Data.Length];
            uint error = TryOpen($@"X:\{name}", out var handle);
            error = handle is null ? error : Calls.ReadFile(handle, read, out _, 0);
            return error != Success || read.SequenceEqual(file.Data) ? error : uint.MaxValue;
        });
        ExpectWaiting(file);
        return reading;
    }

    // A rename waits for everything that holds the rename lock, and all opens wait for the rename.
    private void UseDriveFor(int seconds)
    {
        for (var end = Clock.GetUtcNow().AddSeconds(seconds); Clock.GetUtcNow() < end;)
        {
            Clock.Advance(TimeSpan.FromSeconds(1));
            Expect(
                Clock.Promptly(() => Calls.MoveFileEx(@"X:\other", @"X:\renamed")),
                Clock.Promptly(() => Calls.MoveFileEx(@"X:\renamed", @"X:\other")));
            Assert.That(Clock.Promptly(() => Read(@"X:\other")), Is.EqualTo("text"));
        }
    }
}
