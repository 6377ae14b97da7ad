using System;
using System.IO;
using System.Linq;
using System.Runtime.Versioning;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>Which calls recall a file, and when it may be released. Applications use the second root.</summary>
[SupportedOSPlatform("windows")]
internal static class WindowsPolicyChecks
{
    private const string ComHost = "dllhost";

    // The arguments with which COM starts the hosts of the thumbnail cache and of Photo Viewer.
    private const string Thumbnails = "/Processid:{AB8902B4-09CA-4BB6-B78D-A8F59079A8D5}";
    private const string Viewer = "/Processid:{76D0CB12-7604-4048-B83C-1005C7DDC503}";

    /// <summary>The checks that hold for an SMB client too.</summary>
    public static Check[] ForAnyClient => [new("recall.browse", Browse), new("recall.dirty-pages", DirtyPages)];

    /// <summary>The checks that depend on the calling process.</summary>
    public static Check[] Local =>
        [InComHost("recall.viewer", View), InComHost("recall.thumbnails", ExtractThumbnail)];

    /// <summary>A file with a modified page cannot be released, whichever version the agent states.</summary>
    public static void DirtyPages(CheckContext test)
    {
        byte[] bytes = test.Bytes(2 * OsFiles.BlockBytes);
        OsFiles.Put(test.PathOf("f"), bytes);
        using var agent = new AgentFile(test, "f");
        ulong archived = agent.ReadVersion();
        using (var view = MappedView.OfClosedFile(test.SecondPathOf("f")))
        {
            bytes[0] ^= 0xff;
            view.Store(0, bytes.AsSpan(0, 1));
            ulong current = agent.ReadVersion();
            ulong[] versions = [archived & long.MaxValue, current, current & long.MaxValue];
            if (versions.Any(version => agent.TryRelease(bytes, version) is null))
            {
                // Unmapping would otherwise wait for the data.
                agent.StageTo(bytes.Length);
                throw CheckStoppedException.Fail("a file with a modified page was released");
            }

            view.Flush();
        }

        Expect.Contents(test.PathOf("f"), bytes, "file after the refused release");
    }

    private static void Browse(CheckContext test)
    {
        using var files = new OfflineFiles(test, count: 1, OsFiles.BlockBytes);
        var file = files.All[0];
        BackgroundCall.Promptly("browsing a folder with an offline file", () =>
        {
            Expect.Listing(test.SecondRoot, [file.Name], "listing");
            _ = File.GetAttributes(file.Path);
            _ = WindowsSecurity.Get(file.Path);
            Expect.Missing(file.Path + ":Zone.Identifier", "open of a missing stream");
            OsFiles.Open(file.Path, options: OpenOptions.ReadOnly | OpenOptions.NoRecall).Dispose();
        });
        test.WaitUntil(
            () => File.GetAttributes(file.Path).HasFlag(FileAttributes.Offline), "the file is not shown as offline");
        Expect.That(!file.Agent.IsRequested(), "browsing has started a recall");
    }

    private static void View(CheckContext test, OfflineFile file, string host)
    {
        var read = file.Agent.StartWaiting(0, () => Expect.Equal(
            SecondProcess.Read(test, host, Viewer, file.Path), SecondProcess.HashOf(file.Bytes), "viewer's data"));
        file.Agent.StageTo(file.Bytes.Length);
        read.Join(test.Token);
    }

    private static void ExtractThumbnail(CheckContext test, OfflineFile file, string host)
    {
        string output = "";
        var read = new BackgroundCall(() => output = SecondProcess.Read(test, host, Thumbnails, file.Path));
        while (!read.TryJoin(CheckContext.PollInterval) && !file.Agent.IsRequested())
            test.Token.ThrowIfCancellationRequested();
        bool isRequested = file.Agent.IsRequested();
        file.Agent.StageTo(file.Bytes.Length);
        read.Join(test.Token);
        Expect.That(!isRequested, "the thumbnail host has started a recall; see the mount option never_recall");
        Expect.That(
            output.Contains($"({Win32.FileOffline})", StringComparison.Ordinal),
            $"the thumbnail host did not get ERROR_FILE_OFFLINE: {output}");
    }

    private static Check InComHost(string name, Action<CheckContext, OfflineFile, string> run) => new(name, test =>
    {
        test.RequireDisruption($"runs a copy of this program as {ComHost}.exe, which security software may report");
        using var files = new OfflineFiles(test, count: 1, OsFiles.BlockBytes);
        string folder = Path.Join(Path.GetTempPath(), $"scoutfs-selftest-{Guid.NewGuid():N}");
        Expect.Succeeds(OsFiles.TryMakePrivateDirectory(folder), $"mkdir of {folder}");
        try
        {
            var own = new DirectoryInfo(AppContext.BaseDirectory);
            foreach (var part in own.EnumerateFiles().Where(part => part.Extension is ".dll" or ".json"))
                _ = part.CopyTo(Path.Join(folder, part.Name));
            string host = Path.Join(folder, $"{ComHost}.exe");
            File.Copy(Path.Join(own.FullName, "scoutfs.exe"), host);
            run(test, files.All[0], host);
        }
        finally
        {
            _ = ScratchDirectory.TryRemoveTree(folder);
        }
    });
}
