using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Grpc.Archive;
using ScoutFs.WebConsole.Models;
using ScoutFs.WebConsole.Readings;

namespace ScoutFs.WebConsole.Sources;

/// <summary>What the console asks a daemon directly. These calls read only metadata.</summary>
public static class DaemonSources
{
    /// <summary>The entries on one page of a folder.</summary>
    public const int PageEntries = 100;

    private const ulong RootIno = 1;
    private const int MaxDepth = 4096;

    private static readonly TimeSpan FileInterval = TimeSpan.FromSeconds(2);

    /// <summary>The problems that a mount reports.</summary>
    public static Source<IReadOnlyList<Problem>> Problems(string mountPoint, TimeSpan interval) =>
        new($"the health of {mountPoint}", interval, async (_, end) =>
        {
            using var node = await ConnectAsync(mountPoint, end);
            var report = await node.Archive.CallAsync(node.Archive.GetNodeReportAsync, new NodeReportRequest(), end);
            return new([.. report.Problems.Select(
                (text, i) => new Problem(report.ProblemCodes.ElementAtOrDefault(i) ?? "mount", mountPoint, text))]);
        })
        { IsVital = true };

    /// <summary>A file or a page of a folder, by inode number, or else by its path from the root.</summary>
    public static Source<FileView> File(string mountPoint, ulong? ino, string path, ulong position) =>
        new($"{mountPoint}: {(ino is null ? $"path {path}" : $"inode {ino}")} from {position}", FileInterval,
            async (_, end) =>
            {
                using var node = await ConnectAsync(mountPoint, end);
                try
                {
                    ulong found = ino ?? await node.Archive.FindFileAsync(path, end);
                    return new(await ReadAsync(node.Archive, found, position, end));
                }
                catch (NodeAdminException exception) when (exception.Code == Grpc.Core.StatusCode.NotFound)
                {
                    return new(new FileView(null, [], [], null));
                }
            });

    private static async Task<NodeAdminClient> ConnectAsync(string mountPoint, CancellationToken end) =>
        await NodeAdminClient.FindAsync(mountPoint, end)
            ?? throw new IOException($"No daemon responds for {mountPoint}.");

    private static async Task<FileView> ReadAsync(ArchiveStub volume, ulong ino, ulong position, CancellationToken end)
    {
        if (!(await DescribeAsync(volume, [ino], end)).TryGetValue(ino, out var file))
            return new FileView(null, [], [], null);
        var path = new Stack<(ulong Ino, string Name)>();
        for (ulong at = ino; at != RootIno;)
        {
            var link = await volume.ListAsync(volume.ListLinks, new LinksRequest { Ino = at }, one => one.Links, end)
                .FirstOrDefaultAsync(end);
            if (link is null || path.Count > MaxDepth)
                return new FileView(null, [], [], null);
            path.Push((at, ArchiveStub.ToText(link.Name)));
            at = link.DirectoryIno;
        }

        var own = EntryOf(path.LastOrDefault().Name ?? "", file);
        var request = new FileRequest { Ino = ino, FirstPosition = position };
        var items = !own.IsFolder ? [] : await volume.ListAsync(volume.ListDirectory, request, one => one.Entries, end)
            .Take(PageEntries + 1).ToListAsync(end);
        var states = await DescribeAsync(volume, items.Select(item => item.Ino), end);
        var entries = items.Take(PageEntries).Where(item => states.ContainsKey(item.Ino))
            .Select(item => EntryOf(ArchiveStub.ToText(item.Name), states[item.Ino]));
        return new FileView(own, [.. path], [.. entries], items.ElementAtOrDefault(PageEntries)?.Position);
    }

    private static ValueTask<Dictionary<ulong, FileState>> DescribeAsync(
        ArchiveStub volume, IEnumerable<ulong> inos, CancellationToken end) => volume
        .ListAsync(
            volume.DescribeFiles,
            new DescribeFilesRequest { Inos = { inos.Distinct() }, IsGlance = true },
            piece => piece.Files.Select(file => file.State),
            end)
        .ToDictionaryAsync(file => file.Ino, cancellationToken: end);

    private static FolderEntry EntryOf(string name, FileState file) => new(
        file.Ino,
        name,
        (file.Mode >> 12) switch
        {
            4 => "folder",
            8 => file.OfflineBlocks == 0 ? "online" : file.OnlineBlocks == 0 ? "offline" : "partial",
            10 => "link",
            _ => "special",
        },
        (long)file.Size,
        file.Mtime.Seconds,
        file.Nlink);
}
