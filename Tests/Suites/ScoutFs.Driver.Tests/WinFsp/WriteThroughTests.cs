using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Settings;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>What a program does through a file that it has opened for writing through is there after a crash.</summary>
internal sealed class WriteThroughTests : WinFspFixture
{
    [TestCase(OpenOptions.IsWriteThrough, NtStatus.Success, Description = "MOVEFILE_WRITE_THROUGH")]
    [TestCase(OpenOptions.None, NtStatus.ObjectNameNotFound)]
    public async Task Rename_ThroughSuchAFile_SurvivesACrash(object options, object expected)
    {
        await MakeClosedAsync(@"\old");
        _ = await Windows.Contents.FlushAsync(null, None);
        var file = await OpenAsync(@"\old", options: (OpenOptions)options);
        Assert.That(
            await Windows.Renamer.RenameAsync(file, @"\new", replaces: false, None), Is.EqualTo(NtStatus.Success));
        await CrashAsync(file);
        Assert.That(await ExistsAsync(@"\new"), Is.EqualTo(expected));
    }

    [Test]
    public async Task Stream_WrittenThrough_SurvivesACrash()
    {
        await MakeClosedAsync(@"\f");
        await MakeClosedAsync(@"\f:s");
        var stream = await OpenAsync(@"\f:s", options: OpenOptions.IsWriteThrough);
        var (status, _) = await Windows.Contents.WriteAsync(stream, 0, Utf16("kept"), WriteMode.None, None);
        Assert.That(status, Is.EqualTo(NtStatus.Success));
        await CrashAsync(stream);
        Assert.That((await FactsAsync(@"\f:s")).SizeBytes, Is.EqualTo(8));
    }

    private async Task CrashAsync(OpenFile file)
    {
        Windows.Closer.Close(file);
        await CrashAndMountAsync();
        Initialize(new WinFspOptions { MountPoint = "X:" });
    }
}
