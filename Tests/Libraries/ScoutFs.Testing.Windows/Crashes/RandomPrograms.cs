using System;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Driver.WinFsp.Attributes;
using ScoutFs.Driver.WinFsp.Contents;
using ScoutFs.Driver.WinFsp.Handles;
using ScoutFs.Driver.WinFsp.Metadata;
using ScoutFs.Driver.WinFsp.Mounting;
using ScoutFs.Driver.WinFsp.Opens;
using ScoutFs.Driver.WinFsp.Primitives;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Windows.Crashes;

/// <summary>Makes the requests of random programs, and notes what each has led to and what was flushed.</summary>
internal sealed class RandomPrograms(
    WinFspOperations windows, TreeReader reader, TreeHistory history, CommittingTime time, Prng random)
{
    private const int MaxBytes = 9000;
    private const int MaxOffset = 12_000;
    private const int MaxStreamBytes = 300;
    private const CleanupTasks TasksOfWriters = CleanupTasks.SetAllocation | CleanupTasks.SetArchive;
    private const AccessRights Granted = AccessRights.ReadData | AccessRights.WriteData | AccessRights.Delete;

    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly string[] Directories = ["", "", @"\dir", @"\other"];
    private static readonly string[] Names = ["a.txt", "A.TXT", "b", "new.tmp", "dir", "other"];

    private static readonly WindowsAttributes[] NewAttributes =
    [
        WindowsAttributes.None, WindowsAttributes.Hidden, WindowsAttributes.System | WindowsAttributes.Archive,
    ];

    /// <summary>Requests that have succeeded.</summary>
    public long CountDone { get; private set; }

    /// <summary>A program opens a file, which it may create or replace, uses it and closes it.</summary>
    public async Task RunOneAsync()
    {
        string path = AnyPath();
        var options = random.NextInt32(4) == 0 ? OpenOptions.IsWriteThrough : OpenOptions.None;
        var file = random.NextInt32(3) == 0 ? await CreateAsync(path, options) : null;
        file ??= (await windows.Opener.OpenAsync(new(path, options, Granted, 0), None)).Value.File;
        if (file is null)
            return;
        var tasks = CleanupTasks.None;
        for (int uses = random.NextInt32(4); uses > 0 && tasks != CleanupTasks.Delete; uses--)
            tasks = await UseAsync(file);
        _ = await ChangeAsync($"close {file.Path}, {tasks}", () => windows.Closer.CleanUpAsync(file, tasks, None));
        windows.Closer.Close(file);
    }

    private string AnyPath() =>
        $@"{Directories[random.NextInt32(Directories.Length)]}\{Names[random.NextInt32(Names.Length)]}";

    private async Task<OpenFile?> CreateAsync(string path, OpenOptions options)
    {
        bool isDirectory = path.EndsWith("dir", StringComparison.Ordinal)
            || path.EndsWith("other", StringComparison.Ordinal);
        OpenFile? file = null;
        var creation = new Creation
        {
            Path = path,
            Options = isDirectory ? options | OpenOptions.IsDirectory : options,
            Granted = Granted,
            Attributes = NewAttributes[random.NextInt32(NewAttributes.Length)],
            Descriptor = RandomDescriptors.Next(random),
            ExtendedAttributes = RandomAttributes(),
        };
        _ = await ChangeAsync($"create {path}", async () =>
        {
            (var status, var opened) = await windows.Creator.CreateAsync(creation, None);
            file = opened.File;
            return status;
        });
        return file;
    }

    // What is left to do when the file is closed.
    private async Task<CleanupTasks> UseAsync(OpenFile file)
    {
        switch (random.NextInt32(12))
        {
            case 0 or 1 or 2:
                await WriteAsync(file);
                return TasksOfWriters;
            case 3:
                ulong size = (ulong)random.NextInt32(MaxOffset);
                _ = await ChangeAsync(
                    $"resize {file.Path}", async () => (await windows.Contents.SetSizeAsync(file, size, None)).Status);
                return TasksOfWriters;
            case 4:
                await ReplaceAsync(file);
                return TasksOfWriters;
            case 5:
                await SetBasicAsync(file);
                return CleanupTasks.None;
            case 6:
                byte[] descriptor = RandomDescriptors.Next(random);
                _ = await ChangeAsync(
                    $"set security of {file.Path}",
                    () => windows.Security.SetSecurityAsync(
                        file, SecuritySections.Owner | SecuritySections.Dacl, descriptor, None));
                return CleanupTasks.None;
            case 7:
                await UseStreamAsync(file);
                return CleanupTasks.None;
            case 8:
                await RenameAsync(file);
                return CleanupTasks.None;
            case 9:
                return await windows.Closer.MarkForDeletionAsync(file, None) == NtStatus.Success
                    ? CleanupTasks.Delete
                    : CleanupTasks.None;
            default:
                await FlushAsync(random.NextInt32(4) == 0 ? null : file);
                return CleanupTasks.None;
        }
    }

    private async Task WriteAsync(OpenFile file)
    {
        byte[] bytes = new byte[random.NextInt32(MaxBytes)];
        random.Fill(bytes);
        ulong offset = (ulong)random.NextInt32(MaxOffset);
        var forms = random.NextInt32(4) == 0 ? WriteMode.Appends : WriteMode.None;
        var status = await ChangeAsync(
            $"write {bytes.Length} bytes at {offset} of {file.Path}, {forms}",
            async () => (await windows.Contents.WriteAsync(file, offset, bytes, forms, None)).Status);
        if (status == NtStatus.Success && file.IsWriteThrough)
            history.FlushContents(file.Ino);
    }

    private async Task ReplaceAsync(OpenFile file)
    {
        var attributes = NewAttributes[random.NextInt32(NewAttributes.Length)];
        byte[] list = RandomAttributes();
        bool replacesAttributes = random.NextInt32(2) == 0;
        _ = await ChangeAsync(
            $"replace {file.Path}",
            async () => (await windows.Overwriter.OverwriteAsync(
                file, attributes, replacesAttributes, list, None)).Status);
    }

    private async Task SetBasicAsync(OpenFile file)
    {
        var attributes = random.NextInt32(3) == 0
            ? WindowsAttributes.Unchanged
            : NewAttributes[random.NextInt32(NewAttributes.Length)];
        ulong moment = (ulong)time.GetUtcNow().ToFileTime();
        var times = new NewTimes(random.NextInt32(2) == 0 ? 0 : moment - 70, 0, moment - 90, 0);
        _ = await ChangeAsync(
            $"set attributes of {file.Path}",
            async () => (await windows.Attributes.SetBasicAsync(file, attributes, times, None)).Status);
    }

    private async Task UseStreamAsync(OpenFile file)
    {
        string path = $"{file.Path}:{(random.NextInt32(2) == 0 ? "Zone.Identifier" : "s")}";
        var options = file.IsWriteThrough ? OpenOptions.IsWriteThrough : OpenOptions.None;
        var stream = await CreateAsync(path, options)
            ?? (await windows.Opener.OpenAsync(new(path, options, Granted, 0), None)).Value.File;
        if (stream is null)
            return;
        byte[] bytes = new byte[random.NextInt32(MaxStreamBytes)];
        random.Fill(bytes);
        var status = await ChangeAsync(
            $"write {path}",
            async () => (await windows.Contents.WriteAsync(stream, 0, bytes, WriteMode.None, None)).Status);
        if (status == NtStatus.Success && stream.IsWriteThrough)
            history.Flush();
        windows.Closer.Close(stream);
    }

    private async Task RenameAsync(OpenFile file)
    {
        string path = AnyPath();
        bool replaces = random.NextInt32(3) > 0;
        var status = await ChangeAsync(
            $"rename {file.Path} to {path}", () => windows.Renamer.RenameAsync(file, path, replaces, None));
        if (status == NtStatus.Success && file.IsWriteThrough)
            history.Flush();
    }

    private async Task FlushAsync(OpenFile? file)
    {
        var (status, _) = await windows.Contents.FlushAsync(file, None);
        if (status == NtStatus.Success)
            history.Flush();
    }

    private byte[] RandomAttributes()
    {
        byte[] list = new byte[100];
        int last = 0;
        int used = 0;
        if (random.NextInt32(2) == 0)
            _ = ExtendedAttributes.TryAdd(list, ref last, ref used, "user.FIRST"u8, "one"u8);
        if (random.NextInt32(2) == 0)
            _ = ExtendedAttributes.TryAdd(list, ref last, ref used, "user.SECOND"u8, "two"u8);
        return list[..used];
    }

    // Time passes, or the times of two changes could not be told apart.
    private async Task<NtStatus> ChangeAsync(string request, Func<ValueTask<NtStatus>> change)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(1), time);
        var status = await change();
        history.Add($"{request}: {status}", await reader.ReadAsync());
        CountDone += status == NtStatus.Success ? 1 : 0;
        return status;
    }
}
