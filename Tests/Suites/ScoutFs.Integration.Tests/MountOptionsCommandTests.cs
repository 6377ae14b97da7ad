using System.Text.Json;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Integration.Tests.Archive;

namespace ScoutFs.Integration.Tests;

internal sealed class MountOptionsCommandTests : MountedVolumeFixture
{
    [TestCase("data_prealloc_blocks=7")]
    [TestCase("data_prealloc_contig_only=0")]
    [TestCase("ino_alloc_per_lock=16")]
    [TestCase("lock_idle_count=77")]
    [TestCase("log_merge_wait_timeout_ms=900")]
    [TestCase("orphan_scan_delay_ms=2000")]
    [TestCase("srch_compact_delay_ms=3000")]
    [TestCase("recall=0")]
    [TestCase("never_recall=clamd:updatedb")]
    public async Task Set_ChangeableOption_IsListedAfterwards(string setting)
    {
        Assert.That(await ListAsync(), Has.No.Member(setting));
        Assert.That(await PrintAsync("mount-options", Mount, setting), Is.Empty);
        Assert.That(await ListAsync(), Has.Member(setting).And.Member("noatime"));
    }

    [Test]
    public async Task Set_EmptyValue_ClearsTheList()
    {
        _ = await PrintAsync("mount-options", Mount, "never_recall=scanner");
        _ = await PrintAsync("mount-options", Mount, "never_recall=");
        Assert.That(await ListAsync(), Has.None.Contains("scanner"));
    }

    [Test]
    public async Task Set_WithJson_PrintsTheNewValue()
    {
        using var json = JsonDocument.Parse(await PrintAsync("mount-options", "--json", Mount, "lock_idle_count=88"));
        Assert.That(json.RootElement.GetProperty("lock_idle_count").GetString(), Is.EqualTo("88"));
    }

    [TestCase("memory_mib=2048", 1, "cannot change while the volume is mounted")]
    [TestCase("lock_idle_count=1", 1, "must be 32..100000")]
    [TestCase("lock_idle_cuont=99", 1, "Did you mean lock_idle_count?")]
    [TestCase("recall", 64, "give one option as NAME=VALUE")]
    [TestCase("=1", 64, "give one option as NAME=VALUE")]
    [TestCase("never_recall=clamd,recall=0", 64, "give one option as NAME=VALUE")]
    [TestCase("", 64, "NAME=VALUE is empty")]
    public async Task Set_InvalidSetting_FailsAndChangesNothing(string setting, int exitCode, string message)
    {
        string[] before = await ListAsync();
        var run = (await CliRun.RunAsync("mount-options", Mount, setting)).Expect(exitCode);
        Assert.That(run.Error, Does.Contain(message));
        Assert.That(await ListAsync(), Is.EqualTo(before));
    }

    protected override Task<CliImages> MakeAsync() => CliImages.FormattedAsync();

    private async Task<string[]> ListAsync() => (await PrintAsync("mount-options", Mount)).Split('\n');
}
