using System;
using System.IO;
using System.Runtime.Versioning;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Cli.Mounts;
using ScoutFs.Integration.Tests.Devices;

namespace ScoutFs.Integration.Tests.Windows;

/// <summary>What Windows keeps with files is the same in Samba, which shares a mount of the volume on Linux, and the
/// other way round.</summary>
[Platform("Linux")]
[UnsupportedOSPlatform("windows")]
internal sealed class SambaTests
{
    private const string LocalText = "dear reader";
    private const string CreatedText = "create_time: +Sat Feb  3 04:05:06 2001";
    private const string WrittenText = "write_time: +Tue Dec 13 14:15:16 2011";

    private static readonly DateTime Created = new(2001, 2, 3, 4, 5, 6, DateTimeKind.Utc);
    private static readonly DateTime Written = new(2011, 12, 13, 14, 15, 16, DateTimeKind.Utc);

    // A user and a group of Linux, a user of a domain that Linux does not know, and everybody.
    private static readonly string[] Security =
    [
        "CONTROL:0x9004", "OWNER:S-1-22-1-1001", "GROUP:S-1-22-2-1002",
        "ACL:S-1-5-21-1-2-3-1234:1/0x0/0x00000002", "ACL:S-1-22-1-1001:0/0x0/0x001f01ff",
        "ACL:S-1-1-0:0/0x0/0x00120089",
    ];

    private CliImages _images = null!;

    private string MountPoint => _images.InDirectory("mount");

    [SetUp]
    public async Task MakeVolumeAsync()
    {
        if ((FuseSupport.FindFault() ?? SambaServer.FindFault()) is { } fault)
            Assert.Ignore(fault);
        _images = await CliImages.FormattedAsync();
        _ = Directory.CreateDirectory(MountPoint);
    }

    [TearDown]
    public async Task CheckVolumeAsync()
    {
        if (_images is null)
            return;
        using (_images)
            _ = (await CliRun.RunAsync("check", _images.Meta, _images.Data)).Expect(0);
        CliSession.DeleteLog(MountPoint);
    }

    [Test]
    public async Task File_OfWindows_IsTheSameInSamba()
    {
        await UseWindowsAsync(static drive =>
        {
            drive.Write(@"X:\Grüße.txt", "dear reader");
            drive.Write(@"X:\Grüße.txt:note", "answered");
            drive.Write(@"X:\Grüße.txt:empty", "");
            drive.SetEa(@"X:\Grüße.txt", "Subject", "greeting");
            drive.SetTimes(@"X:\Grüße.txt", Created, Written);
            drive.SetAttributes(
                @"X:\Grüße.txt", FileAttributes.ReadOnly | FileAttributes.Hidden | FileAttributes.Archive);
            drive.SetSecurity(@"X:\Grüße.txt", Security);
        });
        await UseSambaAsync(samba =>
        {
            _ = samba.Run("get Grüße.txt copy; get Grüße.txt:note note");
            Assert.That(ReadLocal("copy"), Is.EqualTo("dear reader"));
            Assert.That(ReadLocal("note"), Is.EqualTo("answered"));
            Assert.That(samba.Run("allinfo Grüße.txt"), Does.Contain("attributes: RHA (23)")
                .And.Match(CreatedText).And.Match(WrittenText)
                .And.Contains("[:note:$DATA], 8 bytes").And.Contains("[:empty:$DATA], 0 bytes"));
            Assert.That(samba.Run("geteas Grüße.txt"), Does.Contain("Subject (0)").And.Contains("greeting"));
            Assert.That(samba.GetSecurity("Grüße.txt"), Is.EqualTo(Security));
        });
    }

    [Test]
    public async Task File_OfSamba_IsTheSameInWindows()
    {
        string[] security = [];
        await UseSambaAsync(samba =>
        {
            _ = samba.Run(
                "put local letter.txt; put local letter.txt:note; setea letter.txt Subject greeting; "
                + "utimes letter.txt 2001:02:03-04:05:06 -1 2011:12:13-14:15:16 -1; setmode letter.txt +rsh");
            samba.SetSecurity("letter.txt", Security);
            security = samba.GetSecurity("letter.txt");
        });
        await UseWindowsAsync(drive =>
        {
            Assert.That(drive.Read(@"X:\letter.txt"), Is.EqualTo(LocalText));
            Assert.That(drive.Read(@"X:\letter.txt:NOTE"), Is.EqualTo(LocalText));
            var facts = drive.GetFacts(@"X:\letter.txt");
            const FileAttributes all =
                FileAttributes.ReadOnly | FileAttributes.Hidden | FileAttributes.System | FileAttributes.Archive;
            Assert.That((FileAttributes)facts.Attributes, Is.EqualTo(all));
            Assert.That(DateTime.FromFileTimeUtc(facts.CreationTime), Is.EqualTo(Created));
            Assert.That(DateTime.FromFileTimeUtc(facts.LastWriteTime), Is.EqualTo(Written));
            var eas = drive.GetEas(@"X:\letter.txt");
            Assert.That(eas[0], Is.EqualTo(("SUBJECT", "greeting")));
            string[] names = ["SUBJECT", "$LXUID", "$LXGID", "$LXMOD"];
            Assert.That(Array.ConvertAll(eas, static ea => ea.Name), Is.EqualTo(names), "with what WSL asks for");
            Assert.That(drive.GetSecurity(@"X:\letter.txt"), Is.EqualTo(security));
        });
    }

    [Test]
    public async Task File_ThatWasOnlyWritten_HasItsArchiveBitAndAgeInSamba()
    {
        await UseSambaAsync(_ => File.WriteAllText(InVolume("linux"), "x"));
        string born = "";
        await UseWindowsAsync(drive =>
        {
            drive.Write(@"X:\new", "x");

            // Samba shows the nearest second.
            var creation = DateTime.FromFileTimeUtc(drive.GetFacts(@"X:\new").CreationTime).AddSeconds(0.5);
            born = $"{creation:HH:mm:ss yyyy}";
            drive.Write(@"X:\linux", "y");
            Assert.That(drive.Calls.CreateDirectory(@"X:\dir"), Is.Zero);
            drive.SetTimes(@"X:\dir", Created, Written);
        });
        await UseSambaAsync(samba =>
        {
            File.SetLastWriteTimeUtc(InVolume("new"), Created);
            Assert.That(
                samba.Run("allinfo new"), Does.Contain("attributes: A (20)").And.Match($"create_time: .* {born}"));
            Assert.That(samba.Run("allinfo linux"), Does.Contain("attributes: A (20)"));
            Assert.That(
                samba.Run("allinfo dir"), Does.Contain("attributes: D (10)").And.Match(CreatedText));
        });
    }

    [Test]
    public async Task File_ChangedOnBothSides_KeepsWhatNobodyChanged()
    {
        await UseSambaAsync(static samba =>
        {
            _ = samba.Run(
                "put local f; utimes f 2001:02:03-04:05:06 -1 -1 -1; setea f Note old; setea f Other kept; "
                + "put local f:first; put local f:second");
            samba.SetSecurity("f", "ACL:S-1-1-0:0/0x0/0x001f01ff");
        });
        await UseWindowsAsync(static drive =>
        {
            drive.SetEa(@"X:\f", "NOTE", "new");
            drive.Write(@"X:\f:FIRST", "new");
            Assert.That(drive.Calls.DeleteFile(@"X:\f:second"), Is.Zero);
            drive.SetSecurity(@"X:\f", Security);
            drive.SetAttributes(@"X:\f", FileAttributes.System);
        });
        await UseSambaAsync(samba =>
        {
            Assert.That(
                samba.Run("allinfo f"), Does.Contain("attributes: S (4)").And.Match(CreatedText)
                    .And.Contains("[:first:$DATA], 3 bytes").And.Not.Contains("second"));
            Assert.That(
                samba.Run("geteas f"),
                Does.Contain("Note (0)").And.Contains("new").And.Contains("kept").And.Not.Contains("NOTE"));
            Assert.That(samba.GetSecurity("f"), Is.EqualTo(Security));

            // Whoever changes the mode on Linux means it: the list of Windows counts no more, on either side.
            File.SetUnixFileMode(InVolume("f"), UnixFileMode.UserRead);
            Assert.That(samba.GetSecurity("f"), Has.None.Contains("S-1-5-21-1-2-3-1234"));
        });
        await UseWindowsAsync(static drive =>
            Assert.That(drive.GetSecurity(@"X:\f"), Has.None.Contains("S-1-5-21-1-2-3-1234")));
    }

    [Test]
    public async Task Directory_WithRightsToInherit_PassesThemOnOnBothSides()
    {
        string[] ofDirectory = [], ofWindows = [], ofSamba = [];
        await UseWindowsAsync(drive =>
        {
            Assert.That(drive.Calls.CreateDirectory(@"X:\dir"), Is.Zero);
            drive.SetSecurity(
                @"X:\dir", "CONTROL:0x9004", "OWNER:S-1-22-1-1001", "GROUP:S-1-22-2-1002",
                "ACL:S-1-5-21-1-2-3-1234:0/0x3/0x001f01ff", "ACL:S-1-3-0:0/0xb/0x001f01ff",
                "ACL:S-1-5-18:0/0x3/0x001f01ff", "ACL:S-1-1-0:0/0x1/0x00120089");
            drive.Write(@"X:\dir\windows", "x");
            ofDirectory = drive.GetSecurity(@"X:\dir");
            ofWindows = drive.GetSecurity(@"X:\dir\windows");
        });
        await UseSambaAsync(samba =>
        {
            Assert.That(samba.GetSecurity("dir"), Is.EqualTo(ofDirectory));
            Assert.That(samba.GetSecurity("dir/windows"), Is.EqualTo(ofWindows));
            _ = samba.Run("put local dir/samba");
            ofSamba = samba.GetSecurity("dir/samba");
        });
        Assert.That(ofSamba, Has.Member("ACL:S-1-5-21-1-2-3-1234:0/0x0/0x001f01ff"));
        await UseWindowsAsync(drive =>
        {
            Assert.That(drive.GetSecurity(@"X:\dir\samba"), Is.EqualTo(ofSamba));
            Assert.That(drive.GetSecurity(@"X:\dir"), Is.EqualTo(ofDirectory));
        });
    }

    [Test]
    public async Task Rights_OfOtherUsers_AreTheSameInSambaAndKnownToLinux()
    {
        string[] security =
        [
            "CONTROL:0x9004", "OWNER:S-1-22-1-1001", "GROUP:S-1-22-2-1002",
            "ACL:S-1-22-1-1004:0/0x3/0x001200a9", "ACL:S-1-22-1-1003:0/0x3/0x001f01ff",
            "ACL:S-1-22-2-1005:0/0x3/0x001200a9", "ACL:S-1-3-0:0/0xb/0x001f01ff",
        ];
        await UseWindowsAsync(drive =>
        {
            Assert.That(drive.Calls.CreateDirectory(@"X:\dir"), Is.Zero);
            drive.SetSecurity(@"X:\dir", security);
            drive.Write(@"X:\dir\windows", "x");
            drive.SetSecurity(@"X:\dir\windows", security);
        });
        await UseSambaAsync(samba =>
        {
            Assert.That(samba.GetSecurity("dir"), Is.EqualTo(security));
            Assert.That(samba.GetSecurity("dir/windows"), Is.EqualTo(security));

            // The group's permissions are the most that any of them has.
            const UnixFileMode ofGroup = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute;
            Assert.That(File.GetUnixFileMode(InVolume("dir")), Is.EqualTo(ofGroup));
            File.WriteAllText(InVolume("dir/linux"), "x");
            Assert.That(samba.GetSecurity("dir/linux"), Has.Some.StartsWith("ACL:S-1-22-1-1003:0/"));
        });
        await UseWindowsAsync(static drive =>
            Assert.That(drive.GetSecurity(@"X:\dir\linux"), Has.Some.StartsWith("ACL:S-1-22-1-1003:0/")));
    }

    // No agent runs, so a command that read a released file would never return.
    [Test]
    public Task File_Released_IsOfflineOnlyForSambaAndUntilItIsStaged() => UseSambaAsync(samba =>
    {
        const string Dump = "getfattr -d -m - -e hex stored plain";
        _ = samba.Run(
            "put local stored; setea stored Note kept; utimes stored 2001:02:03-04:05:06 -1 -1 -1; setmode stored +sa");
        _ = Shell("cp ../samba/local plain; touch -d 2011-12-13 plain");
        string online = samba.Run("allinfo stored; allinfo plain");
        string xattrs = Shell(Dump);

        _ = Shell("for f in stored plain; do $0 release -V $($0 stat -s data_version $f) $f; done");
        Assert.That(samba.Run("allinfo stored; allinfo plain"), Is.EqualTo(online
            .Replace("attributes: SA (24)", "attributes: OSA (1024)", StringComparison.Ordinal)
            .Replace("attributes:  (80)", "attributes: O (1000)", StringComparison.Ordinal)).And.Not.EqualTo(online));
        Assert.That(samba.Run("ls"), Does.Match(@"stored +[A-Z]*o ").And.Match(@"plain +[A-Z]*o "));
        _ = samba.Run("geteas stored; setmode stored +h; setmode stored -h; rename stored s; rename s stored");
        _ = samba.GetSecurity("plain");
        Assert.That(Shell(Dump), Is.EqualTo(xattrs));
        _ = Shell("! getfattr -n user.DOSATTRIB plain");

        _ = Shell("for f in stored plain; do $0 stage -V $($0 stat -s data_version $f) ../samba/local $f; done");
        Assert.That(samba.Run("ls"), Does.Not.Match(@"(stored|plain) +[A-Z]*o "));

        // Values with the bit, as a copy from another filesystem may bring: the oldest format, and the newest.
        const string Version5 = "0x00000500050000001100000020";
        Assert.That(Store("0x30783130323000"), Does.Contain("=0x3078323000"));
        Assert.That(Store(Version5 + "1000000102030405060708"), Does.Contain(Version5 + "0000000102030405060708"));

        string Store(string value) => Shell($"setfattr -n user.DOSATTRIB -v {value} plain; getfattr -d -e hex plain");
    });

    private string Shell(string script)
    {
        string cli = Path.Combine(AppContext.BaseDirectory, "../../ScoutFs.Cli/release/scoutfs");
        Assert.That(TestDisk.TryRun("sh", out string text, "-ec", $"cd $1; {script}", cli, MountPoint), Is.True, text);
        return text;
    }

    private async Task UseWindowsAsync(Action<WindowsDrive> use)
    {
        await using var drive = await WindowsDrive.MountAsync(_images);
        use(drive);
    }

    /// <summary>Mounts the volume on Linux, and shares it. Beside the server is a file that its clients can put
    /// there.</summary>
    private async Task UseSambaAsync(Action<SambaServer> use)
    {
        string folder = Directory.CreateDirectory(_images.InDirectory("samba")).FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, "local"), LocalText);
        _ = (await CliRun.RunAsync("mount", _images.Meta, _images.Data, MountPoint)).Expect(0);
        try
        {
            await using var samba = await SambaServer.StartAsync(folder, MountPoint);
            use(samba);
        }
        finally
        {
            _ = (await CliRun.RunAsync("umount", MountPoint)).Expect(0);
        }
    }

    private string InVolume(string name) => Path.Combine(MountPoint, name);

    private string ReadLocal(string name) => File.ReadAllText(_images.InDirectory($"samba/{name}"));
}
