using System.Threading.Tasks;
using NUnit.Framework;

namespace ScoutFs.Integration.Tests;

/// <summary><c>volume windows</c>: settings that all Windows nodes share.</summary>
internal sealed class VolumeWindowsTests
{
    private const string User = "S-1-5-21-1-2-3-1104";

    private CliImages _images = null!;

    [SetUp]
    public async Task FormatAsync() => _images = await CliImages.FormattedAsync();

    [TearDown]
    public void Delete() => _images.Dispose();

    [Test]
    public async Task Settings_Set_StayUntilTheyAreTakenBack()
    {
        Assert.That((await RunAsync()).Expect(0).Output, Does.Contain("sfu").And.Not.Contains("S-1"));
        string output = (await RunAsync("--name-map", "sfm", "--user", User + "=1000", "--group", "S-1-5-32-545=100"))
            .Expect(0).Output;
        Assert.That(output, Does.Contain("sfm").And.Contain(User + " is 1000").And.Contain("S-1-5-32-545 is 100"));
        Assert.That((await RunAsync("--forget", User)).Expect(0).Output, Does.Not.Contain(User));
        Assert.That((await RunAsync()).Expect(0).Output, Does.Contain("sfm").And.Contain("S-1-5-32-545 is 100"));
    }

    [Test]
    public async Task Label_Set_IsShownByStat()
    {
        _ = (await RunAsync("--label", "Films")).Expect(0);
        (await RunAsync("--label", new string('x', 33))).ExpectFailure("windows failed: Invalid argument (22)", "32");
        var stat = await CliRun.RunAsync("volume", "stat", _images.Meta, _images.Data, "/");
        Assert.That(stat.Expect(0).Output, Does.Contain("user.scoutfs.label").And.Contain("Films"));
    }

    [TestCase("--user", "somebody=1000", "Invalid argument (22)", "is not SID=UID")]
    [TestCase("--user", User, "Invalid argument (22)", "is not SID=UID")]
    [TestCase("--user", "s-1-5-21-1-2-3-01104=1001", "Invalid argument (22)", "--forget " + User)]
    [TestCase("--user", "S-1-5-21-1-2-3=1001", "Invalid argument (22)", "is not the SID of an account")]
    [TestCase("--user", "S-1-5-21-1-2-3-9=1000", "Invalid argument (22)", "the ID of another user")]
    [TestCase("--forget", "S-1-5-21-1-2-3-9", "No such file or directory (2)", "has no explicit mapping")]
    public async Task Settings_ThatAreNone_ChangeNothing(string option, string value, string error, string reason)
    {
        _ = (await RunAsync("--user", User + "=1000")).Expect(0);
        (await RunAsync(option, value)).ExpectFailure($"windows failed: {error}", reason);
        Assert.That((await RunAsync()).Expect(0).Output, Does.Contain(User + " is 1000"));
    }

    private Task<CliRun> RunAsync(params string[] options) =>
        CliRun.RunAsync(["volume", "windows", .. options, _images.Meta, _images.Data]);
}
