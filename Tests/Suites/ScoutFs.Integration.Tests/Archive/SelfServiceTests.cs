using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Mounts;
using ScoutFs.Integration.Tests.Devices;
using ScoutFs.Testing.Sizes;

namespace ScoutFs.Integration.Tests.Archive;

/// <summary>Ordinary users run the real programs beside a running archiver. The kernel is the judge of access.
/// </summary>
[Platform("Linux")]
[CancelAfter(600_000)]
internal sealed partial class SelfServiceTests
{
    private const int Root = 0;
    private const int Ann = 60_001;
    private const int Bob = 60_002;
    private const int Eve = 60_003;

    // Ann and Bob are its members.
    private const int Team = 60_100;

    private static readonly string Archiver =
        Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../../ScoutFs.Archiver/release/scoutfs-archiver"));

    private static readonly int[] Users = [Ann, Bob, Eve];

    private CliImages? _images;
    private Process? _server;
    private string _mount = null!;
    private string _folder = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        TestDisk.RequireRoot();
        if (FuseSupport.FindFault() is { } fault)
            Assert.Ignore(fault);
        _images = await CliImages.FormattedAsync();
        _folder = _mount = Directory.CreateDirectory(_images.InDirectory("mount")).FullName;
        _ = (await CliRun.RunAsync("mount", "-o", "allow_other", _images.Meta, _images.Data, _mount)).Expect(0);

        // Only the tests archive, so that they know what the catalogue has.
        await File.WriteAllTextAsync(_images.InDirectory("archiver.json"), new JsonObject
        {
            ["volume"] = _mount,
            ["store"] = new JsonObject { ["directory"] = _images.InDirectory("store") },
            ["archive"] = new JsonObject { ["quietSeconds"] = 3600 },
        }.ToJsonString());
        _ = await RunAsync(Root, "chmod 755 .. .; mkdir -m 700 ../store; archiver init");
        _server = Start(Root, "cd ..; exec \"$0\" run --until-eof --config \"$2\" >log 2>&1");
        while (ArchiverSockets.Find(_mount) is null && !_server.HasExited)
            await Task.Delay(50);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        if (_server is not null)
        {
            _server.StandardInput.Close();
            await _server.WaitForExitAsync();
            _server.Dispose();
        }

        if (_images is null)
            return;
        _ = (await CliRun.RunAsync("umount", _mount)).Expect(0);
        CliSession.DeleteLog(_mount);
        _images.Dispose();
    }

    [SetUp]
    public async Task MakeFolderAsync()
    {
        _folder = Directory.CreateDirectory(Path.Combine(_mount, TestContext.CurrentContext.Test.ID)).FullName;
        _ = await RunAsync(Root, "chmod 1777 .");
    }

    [Test]
    [Category(TestCategories.Large)]
    public async Task Verbs_OfSeveralUsersInARandomTree_FollowTheKernelAndRevealNoOtherName()
    {
        var random = TestContext.CurrentContext.Random;
        var owners = await MakeRandomTreeAsync(random);
        _ = await RunAsync(Root, "archiver archive . && archiver release --json $(find . -type f -name '*[13]')");
        var before = await ReadStatesAsync();
        foreach (string verb in (string[])["release", "recall", "pin", "release", "unpin", "state", "versions"])
        {
            int user = Users[random.Next(Users.Length)];
            string needs = verb is "recall" or "state" or "versions" ? "" : $"\\( -writable -o -uid {user} \\)";
            var allowed = await ListAsync(user, $"-type f -readable {needs}");
            string said = await RunAsync(user, $"archiver {verb} --json . 2>&1 || true");
            var unseen = NamesIn(said).Except(NamesIn(await RunAsync(user, "ls -R 2>&1 || true")));

            // The history also has a user's own files in its own directories, whose modes it could change.
            var own = owners.Keys.Where(path => verb == "versions" && owners.All(
                one => one.Value == user || !$"{path}/".StartsWith($"{one.Key}/", StringComparison.Ordinal)));
            Assert.That(unseen, Is.SubsetOf(own.Select(Path.GetFileName)), $"{verb} by {user}: {said}");
            var after = await ReadStatesAsync();
            foreach (var (path, (state, isPinned)) in before)
            {
                var expected = !allowed.Contains(path) ? (state, isPinned) : verb switch
                {
                    "release" => (isPinned ? state : "offline", isPinned),
                    "recall" => ("online", isPinned),
                    "pin" => ("online", true),
                    "unpin" => (state, false),
                    _ => (state, isPinned),
                };
                Assert.That(after[path], Is.EqualTo(expected), $"{verb} of {path} by {user}: {said}");
            }

            if (verb is "state" or "versions")
            {
                var listed = Parse(said).Select(row => (string)row["path"]!).Where(before.ContainsKey).ToHashSet();
                Assert.That(listed, Is.SupersetOf(allowed), said);
                Assert.That(listed.Except(allowed).Where(path => owners[path] != user), Is.Empty, said);
            }

            before = after;
        }

        _ = await RunAsync(Root, $"rm -rf {string.Join(' ', owners.Keys.Where(_ => random.Next(3) == 0))}");
        foreach (int user in Users)
        {
            var present = await ListAsync(Root, "");
            var writable = await ListAsync(user, "-type d -writable -executable");
            var known = NamesIn(await RunAsync(user, "ls -R 2>&1 || true"))
                .Union(owners.Where(entry => entry.Value == user).Select(entry => Path.GetFileName(entry.Key)));
            string said = await RunAsync(user, """
                archiver versions --deleted . 2>&1 || true; archiver restore --missing --offline . 2>&1 || true
                """);
            Assert.That(NamesIn(said), Is.SubsetOf(known), said);
            var restored = (await ListAsync(Root, "")).Except(present).ToList();
            Assert.That(restored, Is.SubsetOf(await ListAsync(Root, $"-uid {user}")), said);
            Assert.That(restored.Where(path => owners[path] != user), Is.Empty, said);
            Assert.That(restored.Select(Path.GetDirectoryName).Except(restored), Is.SubsetOf(writable), said);
            Assert.That(
                owners.Keys.Except(present).Where(path => owners[path] == user && Path.GetDirectoryName(path) == "."),
                Is.SubsetOf(restored),
                said);
        }
    }

    [Test]
    [Category(TestCategories.Large)]
    public async Task Restore_ByAUser_BringsBackOnlyItsOwnFilesWithoutPrivileges()
    {
        _ = await RunAsync(Ann, "mkdir -p job/sub; seq 9999 >job/sub/text; echo 1 >job/tool; ln -s tool job/link");
        _ = await RunAsync(Root, $"""
            echo 2 >job/secret; mknod job/disk b 8 0; chown {Ann} job/disk; chmod 6755 job/tool; mkdir closed
            setfattr -n trusted.mark -v 1 job/tool; setfattr -n user.note -v kept job/tool
            archiver archive .; rm -r job
            """);
        string refusal = await RunAsync(Bob, "! archiver restore job 2>&1 && ! archiver versions job 2>&1");
        Assert.That(refusal, Is.EqualTo(
            (await RunAsync(Bob, "! archiver restore bob 2>&1 && ! archiver versions bob 2>&1"))
            .Replace("bob", "job", StringComparison.Ordinal)));
        Assert.That(await RunAsync(Ann, "! archiver restore job --to closed/job 2>&1"), Does.Contain("is denied"));

        string said = await RunAsync(Ann, "archiver versions --deleted job; ! archiver restore job 2>&1");
        Assert.That(said, Does.Contain("job/disk: It is a device node").And.Not.Contain("secret"));
        Assert.That(
            await RunAsync(Root, """
                seq 9999 | cmp - job/sub/text; find job closed -printf '%p %U %m\n' | LC_ALL=C sort
                getfattr -d -m '^[ut]' job/tool
                """),
            Is.EqualTo($"""
                closed 0 755
                job {Ann} 755
                job/link {Ann} 777
                job/sub {Ann} 755
                job/sub/text {Ann} 644
                job/tool {Ann} 755
                # file: job/tool
                user.note="kept"


                """));
    }

    [Test]
    [Category(TestCategories.Large)]
    public async Task Restore_OfWhatIsMissing_ChangesNothingElseAndLeavesDataOffline()
    {
        _ = await RunAsync(Root, """
            mkdir -p d/gone d/kept; for f in early edited moved gone/a kept/b kept/c; do seq 5000 >d/$f; done
            archiver archive .; archiver release d/kept/c; rm d/early; archiver clean
            rm -r d/gone d/kept/b; echo new >d/edited; mv d/moved d/renamed; chmod 700 d/kept
            """);
        var deleted = Parse(await RunAsync(Root, "archiver versions --deleted --json d"));
        Assert.That(
            deleted.Select(row => $"{row["path"]} {row["deleted"] is not null}"),
            Is.EquivalentTo(["d/early True", "d/gone/a False", "d/kept/b False"]));

        var planned = Parse(await RunAsync(Root, "archiver restore --missing --dry-run --json d"));
        Assert.That(await ListAsync(Root, "-name gone -o -name b"), Is.Empty);
        var done = Parse(await RunAsync(Root, "archiver restore --missing --offline --json d"));
        Assert.That(With(planned, "restorable"), Is.EquivalentTo(["d/gone/a", "d/kept/b"]));
        Assert.That(With(done, "restored"), Is.EquivalentTo(With(planned, "restorable")));
        Assert.That(With(done, "skipped"), Is.EquivalentTo(["d/early", "d/moved"]));
        Assert.That(
            (await ReadStatesAsync()).Where(file => file.Value.State == "offline").Select(file => file.Key),
            Is.EquivalentTo(["./d/gone/a", "./d/kept/b", "./d/kept/c"]));

        done = Parse(await RunAsync(Root, "archiver restore --missing --all --json d"));
        Assert.That(With(done, "restored"), Is.EqualTo(["d/early"]));
        Assert.That(
            await RunAsync(Root, """
                for f in early gone/a kept/b; do seq 5000 | cmp - d/$f; done; cat d/edited; stat -c %a d/*/
                """),
            Is.EqualTo("new\n755\n700\n"));

        static IEnumerable<string> With(List<JsonNode> rows, string result) =>
            rows.Where(row => (string?)row["result"] == result).Select(row => (string)row["path"]!);
    }

    [Test]
    public async Task Restore_OfMissingHardLinks_LinksThemOrSaysWhyNot()
    {
        _ = await RunAsync(Root, """
            seq 9 | tee kept >saved; ln kept one; ln saved two; archiver archive .
            rm one two saved; echo new >saved
            """);
        Assert.That(
            await RunAsync(Root, "archiver restore --missing . 2>&1; [ one -ef kept ]; cmp one two"),
            Does.Contain("two: It was a hard link to").And.Not.Contain("one: It was"));
    }

    [Test]
    [Category(TestCategories.Large)]
    public async Task Restore_Always_GivesNobodyMoreThanItHad()
    {
        _ = await RunAsync(Eve, "mkdir -m 700 own; seq 9 >own/text; seq 9 >left");
        _ = await RunAsync(Root, $"chgrp {Team} left; chmod 664 left; archiver archive .; rm -r own left");
        _ = await RunAsync(Eve, "archiver restore left");
        Assert.That(await RunAsync(Root, "stat -c %g:%a left"), Does.EndWith(":604\n").And.Not.Contain($"{Team}"));

        foreach (int creator in (int[])[Bob, Eve])
        {
            _ = await RunAsync(creator, "mkdir -m 755 own");
            Assert.That(
                await RunAsync(Root, "! archiver restore --missing . 2>&1 && rmdir own"),
                Does.Contain("own: A directory with another owner or wider permissions"));
        }
    }

    // The ACL lets Bob read and search.
    [TestCase("chmod 755")]
    [TestCase("setfattr -n system.posix_acl_access -v "
        + "0x0200000001000700ffffffff0200050062ea000004000500ffffffff10000500ffffffff20000000ffffffff")]
    public async Task Restore_IntoANamedDirectoryThatAdmitsOthers_IsRefused(string widening)
    {
        _ = await RunAsync(Eve, "mkdir -m 750 own; seq 9 >own/text");
        string time = (await RunAsync(Root, "archiver archive . >/dev/null; sleep 1; date -u +%FT%TZ; sleep 1")).Trim();
        _ = await RunAsync(Eve, $"rm -r own; mkdir -m 750 own; {widening} own");
        string restore = $"archiver restore --missing --at {time} own 2>&1";
        Assert.That(
            await RunAsync(Root, $"! {restore}; ls own"), Does.Contain("wider permissions").And.Not.Contain("text"));

        _ = await RunAsync(Eve, "rmdir own; mkdir -m 750 own");
        Assert.That(await RunAsync(Root, $"{restore}; ls own"), Does.EndWith("text\n"));
    }

    [Test]
    public async Task Archive_ByAUser_SaysWhoCanRunIt() =>
        Assert.That(await RunAsync(Ann, "! archiver archive . 2>&1"), Does.Contain("Only an administrator"));

    [Test]
    public async Task Unpin_OfAStickyDirectory_NeedsItsOwner()
    {
        _ = await RunAsync(Root, "setfattr -n scoutfs.hide.pin -v 1 .");
        _ = await RunAsync(Ann, "archiver unpin . || true");
        Assert.That(await RunAsync(Root, "getfattr --only-values -n scoutfs.hide.pin ."), Is.EqualTo("1"));
    }

    [Test]
    public async Task Release_OfAHardLinkInAPinnedDirectory_DoesNotNameThatDirectory()
    {
        _ = await RunAsync(Ann, "seq 9999 >file");
        _ = await RunAsync(Root, """
            mkdir -m 700 secret; ln file secret; setfattr -n scoutfs.hide.pin -v 1 secret; archiver archive .
            """);
        Assert.That(
            await RunAsync(Ann, "! archiver release file 2>&1"), Does.Contain("is pinned").And.Not.Contain("secret"));
    }

    [Test]
    public async Task Recalls_AskedForFoldersByAUser_RecallAllWithOrWithoutWaiting()
    {
        _ = await RunAsync(Ann, """
            mkdir -p a/sub b; for f in a/1 a/sub/2 "a/$(printf '\377')" b/3 4; do seq 9999 >"$f"; done; mkfifo a/pipe
            for i in $(seq 600); do echo $i >a/sub/small$i; done
            """);
        _ = await RunAsync(Root, "archiver archive .; archiver release .");
        Assert.That(await RunAsync(Ann, "\"$1\" recalls --ask --wait a 4 2>&1"), Is.Empty);
        Assert.That((await ReadStatesAsync()).Single(file => file.Value.State != "online").Key, Is.EqualTo("./b/3"));
        Assert.That(await RunAsync(Ann, "! \"$1\" recalls --ask b absent 2>&1"), Does.Contain("absent: No such file"));
        while ((await ReadStatesAsync())["./b/3"].State != "online")
            await Task.Delay(50, TestContext.CurrentContext.CancellationToken);
    }

    [Test]
    public async Task Refusals_ToAUser_DoNotAdviseOpeningTheStore()
    {
        string said = await RunAsync(Ann, """
            ! archiver explain . 2>&1; ! archiver status --config "$2" 2>&1; ! archiver archive . --config "$2" 2>&1
            """);
        Assert.That(said, Does.Contain("scoutfs-archiver state").And.Contain("closed to").And.Not.Contain("Give"));
    }

    private static List<JsonNode> Parse(string said) =>
        [.. said.Split('\n').Where(line => line.StartsWith('{')).Select(line => JsonNode.Parse(line)!)];

    private static HashSet<string> NamesIn(string text) => [.. Name().Matches(text).Select(match => match.Value)];

    // Entries for the owner, a named user, the group, the mask and others.
    private static string MakeAcl(Random random) =>
        "02000000" + string.Concat(((int[])[1, 2, 4, 0x10, 0x20]).Select(tag =>
            $"{tag:x2}00{random.Next(8):x2}00"
            + Convert.ToHexString(BitConverter.GetBytes(tag == 2 ? Users[random.Next(Users.Length)] : -1))));

    // Returns the owner of each path. No two have the same name.
    private async Task<Dictionary<string, int>> MakeRandomTreeAsync(Random random)
    {
        string[] directoryModes = ["755", "755", "777", "770", "750", "711", "744", "700", "555"];
        string[] fileModes = ["644", "666", "660", "640", "604", "622", "600", "444", "200", "060"];
        var owners = new Dictionary<string, int>();
        List<string> directories = ["."], script = [];
        for (int i = 0; i < 120; i++)
        {
            bool isDirectory = i % 6 == 0;
            string parent = random.Next(4) == 0 ? "." : directories[random.Next(directories.Count)];
            string path = $"{parent}/name{i}";
            owners[path] = Users[random.Next(Users.Length)];
            string[] modes = isDirectory ? directoryModes : fileModes;
            script.Add(isDirectory ? $"mkdir {path}" : $"echo {i} >{path}");
            script.Add($"chown {owners[path]}:{(random.Next(2) == 0 ? Team : Root)} {path}");
            script.Add($"chmod {modes[random.Next(modes.Length)]} {path}");
            if (random.Next(5) == 0)
                script.Add($"setfattr -n system.posix_acl_access -v 0x{MakeAcl(random)} {path}");
            if (isDirectory)
                directories.Add(path);
        }

        _ = await RunAsync(Root, string.Join('\n', script));
        return owners;
    }

    private async Task<Dictionary<string, (string State, bool IsPinned)>> ReadStatesAsync() =>
        Parse(await RunAsync(Root, "archiver state --json ."))
            .ToDictionary(row => (string)row["path"]!, row => ((string)row["state"]!, (bool)row["pinned"]!));

    private async Task<string[]> ListAsync(int user, string test) =>
        (await RunAsync(user, $"find . {test} 2>/dev/null || true")).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    // Runs a script in the test's folder, which must succeed. Only root's "archiver" has the configuration.
    private async Task<string> RunAsync(int user, string script)
    {
        var cancellationToken = TestContext.CurrentContext.CancellationToken;
        string config = user == Root ? "--config \"$C\"" : "";
        using var process = Start(user, $"set -e; umask 022; C=$2; archiver() {{ \"$0\" \"$@\" {config}; }}\n{script}");
        await using var killer = cancellationToken.Register(() => process.Kill(entireProcessTree: true));
        string[] texts = await Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(cancellationToken),
            process.StandardError.ReadToEndAsync(cancellationToken));
        await process.WaitForExitAsync(cancellationToken);
        Assert.That(process.ExitCode, Is.Zero, $"{script}\n{texts[0]}{texts[1]}");
        return texts[0];
    }

    // The script's parameters 0 to 2 are the archiver, scoutfs and the configuration.
    private Process Start(int user, string script) => Process.Start(new ProcessStartInfo(
        "setpriv",
        [
            $"--reuid={user}", $"--regid={user}", user is Ann or Bob ? $"--groups={Team}" : "--clear-groups",
            "sh", "-c", script,
            Archiver, Path.Combine(AppContext.BaseDirectory, "scoutfs"), _images!.InDirectory("archiver.json"),
        ])
    {
        WorkingDirectory = _folder,
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
        RedirectStandardError = true,
    })!;

    [GeneratedRegex(@"name\d+")]
    private static partial Regex Name();
}
