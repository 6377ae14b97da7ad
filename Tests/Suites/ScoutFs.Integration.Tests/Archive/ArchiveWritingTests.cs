using System;
using System.Diagnostics;
using System.IO;
using System.Threading.Tasks;
using Google.Protobuf;
using NUnit.Framework;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.Platform.Text;

namespace ScoutFs.Integration.Tests.Archive;

/// <summary>Commands of scoutfs(8) that change files and volumes: what they do, and how they fail.</summary>
internal sealed class ArchiveWritingTests : MountedVolumeFixture
{
    [Test]
    public async Task Cycle_ReleaseAndStage_GivesTheSameContents()
    {
        byte[] contents = new byte[1_500_000];
        new Random(1).NextBytes(contents);
        string archive = Path.Combine(Path.GetDirectoryName(Mount)!, "archive");
        await File.WriteAllBytesAsync(archive, contents);
        string file = At("cycle");
        File.Copy(archive, file);
        string version = (await PrintAsync("stat", "-s", "data_version", file)).Trim();

        var run = await CliRun.RunAsync("release", file, "-V", "99999", "-o", "0", "-l", "4096");
        run.ExpectFailure("release failed: Stale file handle (116)", "The file's data_version does not match");
        Assert.That(run.Error, Does.Contain("\nrelease ioctl failed: Stale file handle (116)\nscoutfs: "));
        (await CliRun.RunAsync("release", file, "-V", version, "-o", "1")).ExpectFailure(
            "release failed: Invalid argument (22)", "release ioctl failed: Invalid argument (22)\n");
        Assert.That(await PrintAsync("release", file, "-V", version), Is.Empty);
        Assert.That(await PrintAsync("stat", "-s", "offline_blocks", file), Is.EqualTo("367\n"));

        var reading = File.ReadAllBytesAsync(file);
        string waiting;
        do
            waiting = await PrintAsync("data-waiting", "-p", Mount, "-I", "0", "-B", "0");
        while (waiting.Length == 0);
        Assert.That(waiting, Does.Match(@"^ino \d+ iblock 0 ops read\n$"));

        (await CliRun.RunAsync("stage", archive, file, "-V", "99999", "-l", "4096")).ExpectFailure(
            "stage failed: Input/output error (5)", "stage returned -1, not 4096: error Stale file handle (116)\n");
        Assert.That(await PrintAsync("stage", archive, file, "-V", version), Is.Empty);
        Assert.That((await reading).AsSpan().SequenceEqual(contents), Is.True);
        Assert.That(await PrintAsync("stat", "-s", "data_version", file), Is.EqualTo($"{version}\n"));
        Assert.That(await PrintAsync("stat", "-s", "offline_blocks", file), Is.EqualTo("0\n"));
    }

    [Test]
    public async Task ReleaseAndRestore_OfAFifo_FailWithoutOpeningIt()
    {
        const int einval = 22;
        _ = await RunAsync("mkfifo", At("fifo"));
        using var node = (await NodeAdminClient.FindAsync(Mount, default))!;
        ulong ino = await node.Archive.FindFileAsync("/fifo", default);
        Task[] calls =
        [
            node.Archive.CallAsync(node.Archive.ReleaseAsync, new ReleaseRequest { Ino = ino, Length = 4096 }, default),
            node.Archive.CallAsync(
                node.Archive.SetFileAsync, new SetFileRequest { Ino = ino, DataVersion = 1, Size = 4096 }, default),
        ];
        foreach (var call in calls)
        {
            await Assert.ThatAsync(
                () => call.WaitAsync(TimeSpan.FromSeconds(60)),
                Throws.TypeOf<NodeAdminException>().With.Property(nameof(NodeAdminException.Errno)).EqualTo(einval));
        }
    }

    // The freeze keeps the restore waiting, as a slow commit would.
    [Test]
    public async Task Append_DuringTheRestoreOfAFileThatTheKernelDoesNotKnow_NeverOverwrites()
    {
        const uint regular = 0x81a4;
        using var node = (await NodeAdminClient.FindAsync(Mount, default))!;
        ulong root = await node.Archive.FindFileAsync("/", default);
        ulong ino = (await node.Archive.CallAsync(
            node.Archive.CreateInodeAsync,
            new CreateInodeRequest { DirectoryIno = root, Name = node.Archive.ToName("unknown"), Mode = regular },
            default)).Ino;
        int daemon = (await node.GetStatusAsync(default)).ProcessId;
        using var shell = new Process { StartInfo = new("sh", ["-c", "printf x >>\"$0\"", At("unknown")]) };
        _ = await PrintAsync("cluster", "freeze", Mount);
        var restoring = node.Archive.CallAsync(
            node.Archive.SetFileAsync, new SetFileRequest { Ino = ino, DataVersion = 1, Size = 4096 }, default);
        try
        {
            // The daemon holds the kernel's inode lock by an lseek on its own mount.
            await BlockedCalls.WaitForSeekAsync(daemon);
            _ = shell.Start();
            await BlockedCalls.WaitForWriteAsync(shell.Id);
        }
        finally
        {
            _ = await PrintAsync("cluster", "thaw", Mount);
        }

        await restoring;
        await shell.WaitForExitAsync();
        Assert.That(await File.ReadAllTextAsync(At("unknown")), Is.EqualTo(new string('\0', 4096) + "x"));
    }

    [Test]
    public async Task Stage_OfAProgramThatWaitsToBeExecuted_LetsItRun()
    {
        const string original = "/bin/echo";
        string file = At("echo");
        File.Copy(original, file);
        string version = (await PrintAsync("stat", "-s", "data_version", file)).Trim();
        _ = await PrintAsync("release", "-V", version, file);
        var running = RunAsync("sh", "-c", "timeout -s KILL 120 \"$0\" ran >&2", file);
        while ((await PrintAsync("data-waiting", "-p", Mount, "-I", "0", "-B", "0")).Length == 0)
            Assert.That(running.IsCompleted, Is.False);
        _ = await PrintAsync("stage", "-V", version, original, file);
        Assert.That(await running, Is.EqualTo("ran\n"));
    }

    [Test]
    public async Task Release_OnAVolumeThatAllowsLinuxNodes_Warns()
    {
        string file = Path.Combine(Directory.CreateDirectory(At("linux-readers")).FullName, "file");
        await File.WriteAllTextAsync(file, "text");
        string version = (await PrintAsync("stat", "-s", "data_version", file)).Trim();
        _ = await CliRun.RunAsync("linux-nodes", Mount, "allow", "10.0.0.4");
        var run = await CliRun.RunAsync("release", file, "-V", version);
        _ = await CliRun.RunAsync("linux-nodes", Mount, "refuse");

        Assert.That(run.Error, Does.StartWith("Warning: the volume allows Linux kernel-module nodes."));
        Assert.That(await PrintAsync("stat", "-s", "offline_blocks", file), Is.EqualTo("1\n"));
        Assert.That((await CliRun.RunAsync("release", file, "-V", version)).Error, Is.Empty);
    }

    [Test]
    public async Task Restore_AFileOfTheArchive_WaitsForItOrItsError()
    {
        string file = At("restored");
        await File.WriteAllTextAsync(file, "");
        Assert.That(
            await PrintAsync("setattr", "-V", "5", "-s", "1M", "-o", "-t", "1500000000.5", "-r", "1400000000.7", file),
            Is.Empty);
        Assert.That(
            await PrintAsync("stat", file),
            Does.Contain("\ndata_version      5\nonline_blocks     0\noffline_blocks    256\n"
                + "crtime            1400000000.000000007\n"));
        Assert.That(await PrintAsync("get-attr-x", "-c", file), Is.EqualTo("1500000000.5\n"));
        _ = await PrintAsync("punch-offline", "-V", "5", "-o", "4K", "-l", "8192", file);
        Assert.That(await PrintAsync("stat", "-s", "offline_blocks", file), Is.EqualTo("254\n"));

        var reading = Task.Run(() => File.ReadAllBytes(file));
        string waiting;
        do
            waiting = await PrintAsync("data-waiting", "-p", Mount, "-I0", "-B0");
        while (waiting.Length == 0);
        string who = $"(process {Environment.ProcessId})";
        Assert.That(
            await PrintAsync("recalls", Mount),
            Does.Match("^[^,]+ reads .*of restored, waiting for ").And.Contains(who));
        string ino = waiting.Split(' ')[1];
        string[] fail =
        [
            "data-wait-err", "-p", Mount, "-I", ino, "-V", "5", "-F", "0", "-C", "1048576", "-O", "read", "-E", "-5",
        ];
        Assert.That(await PrintAsync(fail), Is.EqualTo("data_wait_err found 1 waiters.\n"));
        _ = Assert.ThrowsAsync<IOException>(() => reading);

        reading = Task.Run(() => File.ReadAllBytes(file));
        string ended;
        do
            ended = await PrintAsync("recalls", "--fail", "etimedout", file);
        while (ended == "No operations are waiting for this file.\n");
        Assert.That(ended, Is.EqualTo("Failed 1 waiting operation: Connection timed out (110).\n"));
        _ = Assert.ThrowsAsync<IOException>(() => reading);
        Assert.That(await PrintAsync("recalls", Mount), Is.EqualTo("No operations are waiting for offline data.\n"));
        Assert.That(
            await PrintAsync("stat", "--offline", file),
            Does.EndWith("\noffline           0 4096\noffline           12288 1036288\n"));
    }

    [Test]
    public async Task Recalls_KeptFromPrograms_FailAtOnce()
    {
        string folder = Directory.CreateDirectory(At("scanned")).FullName;
        string file = Path.Combine(folder, "unwanted");
        await File.WriteAllTextAsync(Path.Combine(folder, "here"), "text");
        await File.WriteAllTextAsync(file, "");
        _ = await PrintAsync("setattr", "-V", "1", "-s", "1M", "-o", file);
        Assert.That((await PrintAsync("stat", "--offline", folder)).Split('\n')[6..], Is.EqualTo(
            new[] { "offline           1048576 unwanted", "" }));

        Assert.That(await PrintAsync("recalls", "--never", "cat:tail", Mount), Is.Empty);
        Assert.That(await RunAsync("cat", file), Does.Contain("No data available"));
        Assert.That(await RunAsync("tail", "-c", "10", file), Does.Contain("No data available"));
        var head = RunAsync("head", "-c", "1", file);
        while ((await PrintAsync("recalls", Mount)).StartsWith("No operations", StringComparison.Ordinal))
            Assert.That(head.IsCompleted, Is.False);
        _ = await PrintAsync("recalls", "--fail", "EIO", file);
        Assert.That(await head, Does.Contain("Input/output error"));

        Assert.That(await PrintAsync("recalls", "--off", Mount), Is.Empty);
        Assert.That(await RunAsync("head", "-c", "1", file), Does.Contain("No data available"));
        Assert.That(await RunAsync("truncate", "-s", "5", file), Does.Contain("No data available"));
        Assert.That(await RunAsync("dd", "if=/dev/zero", "count=1", "conv=notrunc", $"of={file}"), Does.Contain(
            "No data available"));
        Assert.That(await PrintAsync("stat", "-s", "offline_blocks", file), Is.EqualTo("256\n"));
        Assert.That(await PrintAsync("recalls", "--on", Mount), Is.Empty);
        var cat = RunAsync("cat", file);
        while ((await PrintAsync("recalls", Mount)).StartsWith("No operations", StringComparison.Ordinal))
            Assert.That(cat.IsCompleted, Is.False);
        _ = await PrintAsync("recalls", "--fail", "EIO", file);
        Assert.That(await cat, Does.Contain("Input/output error"));
        (await CliRun.RunAsync("recalls", "--on", "--off", Mount)).ExpectUsageError("recalls", "only one of");
    }

    [Test]
    public async Task StatOffline_OfADirectory_NamesWhatItCannotOpen()
    {
        string folder = Directory.CreateDirectory(At("mixed")).FullName;
        foreach (string name in new[] { "open", "secret", "Zuerst" })
        {
            await File.WriteAllTextAsync(Path.Combine(folder, name), "");
            _ = await PrintAsync("setattr", "-V", "1", "-s", "4K", "-o", Path.Combine(folder, name));
        }

        // A name as Latin-1 has it.
        Assert.That(await RunAsync("sh", "-c", "mv \"$0/Zuerst\" \"$0/$(printf 'z\\374rst')\"", folder), Is.Empty);
        var run = (await CliRun.RunAsync("stat", "--offline", folder)).Expect(0);
        Assert.That(
            run.Output.Split('\n')[6..^1], Has.Length.EqualTo(3).And.Some.StartsWith("offline           4096 z"));

        // Another user gets there, but not into all files.
        Assert.That(await RunAsync("chmod", "o+x", Path.GetDirectoryName(Mount)!), Is.Empty);
        Assert.That(await RunAsync("chmod", "0", Path.Combine(folder, "secret")), Is.Empty);
        string program = Path.Combine(AppContext.BaseDirectory, "scoutfs");
        string said = await RunAsync(
            "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", program, "stat", "--offline", folder);
        Assert.That(said, Is.EqualTo(
            $"failed to open '{folder}/secret': Permission denied (13)\n"
            + "scoutfs: stat failed: Permission denied (13)\n"));
    }

    [Test]
    public async Task Link_WithANameThatTheKernelCachedAsMissing_IsVisible()
    {
        string folder = Directory.CreateDirectory(At("linked")).FullName;
        var (first, second) = (Path.Combine(folder, "first"), Path.Combine(folder, "second"));
        await File.WriteAllTextAsync(first, "text");
        Assert.That(File.Exists(second), Is.False);
        Assert.That(Directory.GetFiles(folder), Is.EqualTo([first]));
        _ = await PrintAsync("link", first, second);
        Assert.That(File.Exists(second));
        Assert.That(Directory.GetFiles(folder), Is.EqualTo([first, second]));
    }

    [Test]
    public async Task Accept_OfATree_RemovesItsMarksExceptOfCorruptFiles()
    {
        const string Mark = "scoutfs.hide.srch.damaged";
        string tree = Directory.CreateDirectory(At("marked")).FullName;
        var (doubted, corrupt, outside) = (Path.Join(tree, "doubted"), Path.Join(tree, "corrupt"), At("marked2"));
        foreach (string file in new[] { doubted, corrupt, outside })
        {
            await File.WriteAllTextAsync(file, "text");
            var (node, inside) = (await NodeAdminClient.FindOfFileAsync(file, default))!.Value;
            using (node)
            {
                var state = await node.Archive.CallAsync(
                    node.Archive.GetFileAsync,
                    new FileRequest { Ino = await node.Archive.FindFileAsync(inside, default) },
                    default);
                byte[] value = file == corrupt ? DamagedVersion.ValueFor(state.DataVersion) : [];
                await node.Archive.CallAsync(
                    node.Archive.SetXattrAsync,
                    new SetXattrRequest
                    {
                        Ino = state.Ino,
                        Name = node.Archive.ToName(Mark),
                        Value = ByteString.CopyFrom(value),
                    },
                    default);
            }
        }

        Assert.That((await CliRun.RunAsync("accept", "--dry-run", tree)).Output, Is.EqualTo(doubted + "\n"));
        var run = await CliRun.RunAsync("accept", tree);
        Assert.That((run.ExitCode, run.Output), Is.EqualTo((1, doubted + "\n")));
        Assert.That(run.Error, Does.Contain($"{corrupt}: Its data differs"));
        Assert.That(await PrintAsync("list-hidden-xattrs", doubted), Is.Empty);
        Assert.That(await PrintAsync("list-hidden-xattrs", outside), Does.Contain(Mark));

        await File.AppendAllTextAsync(corrupt, "more");
        Assert.That((await CliRun.RunAsync("accept", corrupt)).Output, Is.EqualTo(corrupt + "\n"));
    }

    [Test]
    public async Task Trim_OfATree_FreesOnlyItsFiles()
    {
        string tree = Directory.CreateDirectory(At("trimmed/below")).Parent!.FullName;
        foreach (string path in new[] { At("trimmed/below/file"), At("untrimmed") })
        {
            using var file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write, preallocationSize: 3 << 20);
            await RandomAccess.WriteAsync(file, new byte[2 << 20], 0);
        }

        _ = await PrintAsync("link", At("trimmed/below/file"), At("trimmed/link"));
        Assert.That(await PrintAsync("trim", "--dry-run", tree), Does.Match("^Would free 1.00 MB in 1 of 2 files"));
        Assert.That(await PrintAsync("trim", tree), Does.Match("^Freed 1.00 MB in 1 of 2 files"));
        Assert.That(await PrintAsync("trim", tree), Does.Contain("in 0 of 2 files"));
        Assert.That(await PrintAsync("trim", "--json", At("untrimmed")), Does.Match("freed_bytes.: ?1048576"));
    }

    [Test]
    public async Task Recalls_Asked_WaitUntilAllIsThere()
    {
        string file = At("asked");
        byte[] contents = new byte[10_000];
        new Random(1).NextBytes(contents);
        await File.WriteAllBytesAsync(file, contents);
        string copy = Path.GetTempFileName();
        await File.WriteAllBytesAsync(copy, contents);
        string version = (await PrintAsync("stat", "-s", "data_version", file)).Trim();
        _ = await PrintAsync("release", "-V", version, file);
        Assert.That(await PrintAsync("recalls", "--ask", file), Is.Empty);
        var waiting = PrintAsync("recalls", "--ask", "--wait", file);
        while (!(await PrintAsync("recalls", Mount))
            .StartsWith("an unknown process reads asked", StringComparison.Ordinal))
            Assert.That(waiting.IsCompleted, Is.False);
        _ = await PrintAsync("stage", "-V", version, copy, file);
        Assert.That(await waiting, Is.Empty);
        File.Delete(copy);
        (await CliRun.RunAsync("recalls", "--wait", file)).ExpectUsageError("recalls", "--wait requires --ask");
    }

    [Test]
    public async Task Recalls_AskedByAnOrdinaryUser_WaitForFilesThatTheUserMayRead()
    {
        string file = At("of-a-user");
        string copy = Path.Combine(Path.GetDirectoryName(Mount)!, "of-a-user");
        await File.WriteAllTextAsync(copy, "text");
        File.Copy(copy, file);
        string version = (await PrintAsync("stat", "-s", "data_version", file)).Trim();
        _ = await PrintAsync("release", "-V", version, file);
        Assert.That(await RunAsync("chmod", "o+x", Path.GetDirectoryName(Mount)!), Is.Empty);
        Assert.That(await RunAsync("chmod", "600", file), Is.Empty);
        Assert.That(await AskAsync(), Does.Contain("Permission denied"));

        Assert.That(await RunAsync("chown", "65534", file), Is.Empty);
        var asking = AskAsync();
        while (!(await PrintAsync("recalls", Mount)).Contains("of-a-user", StringComparison.Ordinal))
        {
            Assert.That(asking.IsCompleted, Is.False);
            await Task.Delay(50);
        }

        _ = await PrintAsync("stage", "-V", version, copy, file);
        Assert.That(await asking, Is.EqualTo($"Waiting for the archive to recall {file}.\n"));

        Task<string> AskAsync() => RunAsync(
            "setpriv",
            "--reuid=65534",
            "--regid=65534",
            "--clear-groups",
            Path.Combine(AppContext.BaseDirectory, "scoutfs"),
            "recalls",
            "--ask",
            file);
    }

    [Test]
    public async Task Retention_Set_KeepsAFileUntilItIsCleared()
    {
        string file = At("kept");
        await File.WriteAllTextAsync(file, "text");
        _ = await PrintAsync("set-attr-x", "-t", "1", file);
        Assert.That(() => File.Delete(file), Throws.InstanceOf<UnauthorizedAccessException>());
        Assert.That(await PrintAsync("get-attr-x", "--retention", file), Is.EqualTo("1\n"));
        _ = await PrintAsync("set-attr-x", "-t", "0", file);
        File.Delete(file);
        Assert.That(File.Exists(file), Is.False);
    }

    [Test]
    public async Task MoveBlocks_BetweenFiles_MovesContents()
    {
        await File.WriteAllBytesAsync(At("from"), new byte[12288]);
        await File.WriteAllBytesAsync(At("to"), []);
        _ = await PrintAsync("move-blocks", At("from"), "--from-offset", "0", "-l8192", At("to"), "-t", "4096");
        Assert.That(new FileInfo(At("to")).Length, Is.EqualTo(12288));
        Assert.That(await PrintAsync("stat", "-s", "online_blocks", At("from")), Is.EqualTo("1\n"));
        (await CliRun.RunAsync("move-blocks", At("from"), "-f", "100", "-l", "8192", At("to"))).ExpectFailure(
            "move-blocks failed: Invalid argument (22)", $"ioctl failed on '{At("to")}': Invalid argument (22)\n");
        (await CliRun.RunAsync("move-blocks", At("from"), "-l", "1", At("none"))).ExpectFailure(
            "move-blocks failed: No such file or directory (2)", $"failed to open '{At("none")}': No such file");
    }

    [Test]
    public async Task Quota_Rules_AreAddedListedAndRestored()
    {
        const string inodes = "1 1,L,- 2,L,- 3,L,- I 5 -";
        const string data = "2 0,U,S 1,L,- 2,L,- D 100000000 C";
        Assert.That(await PrintAsync("quota-add", "-p", Mount, "-r", inodes), Is.Empty);
        Assert.That(await PrintAsync("quota-add", "-p", Mount, "-r", data), Is.Empty);
        (await CliRun.RunAsync("quota-add", "-p", Mount, "-r", inodes)).ExpectFailure(
            "quota-add failed: File exists (17)", "MOD_QUOTA_RULE ioctl failed: File exists (17)\n");
        Assert.That(await PrintAsync("quota-list", "-p", Mount), Is.EqualTo($"  {data}\n  {inodes}\n"));
        _ = await PrintAsync("quota-del", "-p", Mount, "--rule", inodes);
        (await CliRun.RunAsync("quota-del", "-p", Mount, "-r", inodes)).ExpectFailure(
            "quota-del failed: No such file or directory (2)", "MOD_QUOTA_RULE ioctl failed: ");
        Assert.That(await PrintAsync("quota-wipe", "-p", Mount), Is.Empty);
        Assert.That(await PrintAsync("quota-list", "-p", Mount), Is.Empty);
        var run = (await CliRun.RunAsync("quota-add", "-p", Mount, "-r", inodes.Replace("1,L", "1,X"))).Expect(1);
        Assert.That(run.Output, Does.StartWith("invalid name source 'X' in name #1 in rule:\n\t1 1,X,-"));
        Assert.That(run.Error, Is.EqualTo("scoutfs: quota-add failed: Invalid argument (22)\n"));
    }

    [Test]
    public async Task Counters_OfAMount_AreListedByName()
    {
        var namesake = Directory.CreateDirectory(Path.Combine(Mount, "counters"));
        string[] lines = (await PrintAsync("counters", Mount)).Split('\n')[..^1];
        namesake.Delete();
        Assert.That(lines, Is.Ordered.Using((System.Collections.IComparer)StringComparer.Ordinal));
        Assert.That(lines, Has.Length.GreaterThan(200).And.Some.Matches("^alloc_alloc_meta +[1-9]"));
        (await CliRun.RunAsync("counters", "/nowhere")).ExpectFailure(
            "counters failed: No such file or directory (2)",
            "failed to open sysfs counter dir '/nowhere/counters': No such file or directory (2)\n");
    }

    protected override Task<CliImages> MakeAsync() => CliImages.FormattedAsync();

    /// <summary>What a program of the system says when it fails.</summary>
    private static async Task<string> RunAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            RedirectStandardError = true,
            Environment = { ["LC_ALL"] = "C" },
        })!;
        string said = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        return said;
    }
}
