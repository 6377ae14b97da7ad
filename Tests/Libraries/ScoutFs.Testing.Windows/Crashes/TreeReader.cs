using System;
using System.Collections.Generic;
using System.Globalization;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Mounting;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Windows.Crashes;

/// <summary>Reads all files of a small volume as programs see them, by path. Changes nothing.</summary>
internal sealed class TreeReader(FileSystem fs, WinFspOperations windows)
{
    private const int MaxListBytes = 64 << 10;

    /// <summary>Reads them.</summary>
    public async Task<Dictionary<string, SeenFile>> ReadAsync()
    {
        var files = new Dictionary<string, SeenFile>();
        var directories = new Queue<(string Path, ulong Ino)>([("", FormatConstants.RootIno)]);
        while (directories.TryDequeue(out var directory))
        {
            var entries = new List<ListedEntry>();
            var (error, isEnd) = await fs.ListAsync(
                directory.Ino, 2, entries, int.MaxValue, CancellationToken.None);
            Invariant.Require(error == FsError.None && isEnd);
            foreach (var entry in entries)
            {
                string path = $@"{directory.Path}\{Encoding.UTF8.GetString(entry.Name)}";
                files.Add(path, await ReadFileAsync(path));
                if (entry.Type == DirentType.Directory)
                    directories.Enqueue((path, entry.Ino));
            }
        }

        return files;
    }

    private async Task<SeenFile> ReadFileAsync(string path)
    {
        var (status, opened) = await windows.Opener.OpenAsync(
            new(path, OpenOptions.None, AccessRights.ReadData, 0), CancellationToken.None);
        if (status != NtStatus.Success)
            return new SeenFile(0, [], new SortedDictionary<string, string> { ["opening"] = status.ToString() });
        var facts = opened.Stat;
        byte[] contents = new byte[facts.SizeBytes];
        if (contents.Length > 0)
            _ = await fs.ReadAsync(facts.Ino, 0, contents, CancellationToken.None);
        const WindowsAttributes derived =
            WindowsAttributes.ReadOnly | WindowsAttributes.Sparse | WindowsAttributes.Normal;
        var parts = new SortedDictionary<string, string>
        {
            ["attributes"] = (facts.Attributes & ~derived).ToString(),
            ["is read-only"] = facts.Attributes.HasFlag(WindowsAttributes.ReadOnly).ToString(),
            [SeenFile.SparsePart] = facts.Attributes.HasFlag(WindowsAttributes.Sparse).ToString(),
            ["size"] = facts.SizeBytes.ToString(CultureInfo.InvariantCulture),
            ["time of creation"] = facts.CreationTime.ToString(CultureInfo.InvariantCulture),
            ["time of writing"] = facts.WriteTime.ToString(CultureInfo.InvariantCulture),
            ["time of change"] = facts.ChangeTime.ToString(CultureInfo.InvariantCulture),
            ["security"] = Convert.ToHexString(
                (await windows.Security.GetSecurityAsync(opened.File, CancellationToken.None)).Value),
        };
        await AddExtrasAsync(opened.File, path, parts);
        windows.Closer.Close(opened.File);
        return new SeenFile(facts.Ino, contents, parts);
    }

    private async Task AddExtrasAsync(OpenFile file, string path, SortedDictionary<string, string> parts)
    {
        byte[] list = new byte[MaxListBytes];
        var (_, bytes) = await windows.Eas.GetExtendedAttributesAsync(file, list, CancellationToken.None);
        var attributes = new List<ExtendedAttribute>();
        _ = ExtendedAttributes.Read(list.AsSpan(0, bytes), attributes);
        foreach (var attribute in attributes)
        {
            parts.Add(
                $"extended attribute {Encoding.UTF8.GetString(attribute.Name)}",
                Convert.ToHexString(attribute.Value));
        }

        var (_, streams) = await windows.Streams.ListStreamsAsync(file, CancellationToken.None);
        foreach (var stream in streams)
        {
            if (stream.Name.Length == 0)
                continue;
            parts.Add(
                $"stream {stream.Name}",
                await ReadStreamAsync($"{path}:{stream.Name}", stream.SizeBytes));
        }
    }

    private async Task<string> ReadStreamAsync(string path, ulong size)
    {
        var (status, opened) = await windows.Opener.OpenAsync(
            new(path, OpenOptions.None, AccessRights.ReadData, 0), CancellationToken.None);
        if (status != NtStatus.Success)
            return status.ToString();
        byte[] contents = new byte[size];
        _ = await windows.Contents.ReadAsync(opened.File, 0, contents, CancellationToken.None);
        windows.Closer.Close(opened.File);
        return Convert.ToHexString(contents);
    }
}
