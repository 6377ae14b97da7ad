using System;
using System.Collections.Generic;
using System.Linq;
using Fsp.Interop;
using ScoutFs.Testing.Windows.Recordings;

namespace ScoutFs.WinFsp.Sample;

/// <summary>Deleting, renaming and listing.</summary>
internal sealed partial class SampleFileSystem
{
    private const int LongestList = 12;

    /// <summary>Names given to the wrapper for the reply that is filled on this thread.</summary>
    [ThreadStatic]
    private static List<string>? _offered;

    [ThreadStatic]
    private static int _asked;

    public override int SetDelete(object? FileNode, object? FileDesc, string FileName, bool DeleteFile)
    {
        Step step = Begin(
            "SetDelete", FileDesc, $"name={RecordedText.Text(FileName)} delete={RecordedText.Flag(DeleteFile)}");
        if (step.IsRefused(out int status))
            return status;
        lock (_lock)
        {
            bool isFull = ((Handle)FileDesc!).File.Children.Count > 0;
            return step.End(DeleteFile && isFull ? STATUS_DIRECTORY_NOT_EMPTY : STATUS_SUCCESS);
        }
    }

    public override int Rename(
        object? FileNode, object? FileDesc, string FileName, string NewFileName, bool ReplaceIfExists)
    {
        Step step = Begin(
            "Rename", FileDesc,
            $"name={RecordedText.Text(FileName)} new={RecordedText.Text(NewFileName)} " +
            $"replace={RecordedText.Flag(ReplaceIfExists)}");
        if (step.IsRefused(out int status))
            return status;
        lock (_lock)
            return step.End(Move(((Handle)FileDesc!).File, NewFileName, ReplaceIfExists));
    }

    public override int ReadDirectory(
        object? FileNode, object? FileDesc, string? Pattern, string? Marker, IntPtr Buffer, uint Length,
        out uint BytesTransferred)
    {
        BytesTransferred = 0;
        Step step = Begin(
            "ReadDirectory", FileDesc,
            $"pattern={RecordedText.Text(Pattern)} marker={RecordedText.Text(Marker)} length={Length}");
        if (step.IsRefused(out int status))
            return status;
        if (AnswersLater(step, "ReadDirectory", (Handle)FileDesc!, Buffer, 0))
            return STATUS_PENDING;
        _offered = [];
        _asked = 0;
        status = base.ReadDirectory(
            FileNode, FileDesc, Pattern, Marker, Buffer, Math.Min(Length, step.Deviation?.Length ?? Length),
            out BytesTransferred);
        return step.End(status, $"bytes={BytesTransferred} asked={_asked} offered={_offered.Count}:{Offered()}");
    }

    public override bool ReadDirectoryEntry(
        object? FileNode, object? FileDesc, string? Pattern, string? Marker, ref object? Context,
        out string? FileName, out FileInfo FileInfo)
    {
        FileName = null;
        FileInfo = default;
        _asked++;
        lock (_lock)
        {
            Context ??= new Queue<(string Name, SampleFile File)>(EntriesAfter(((Handle)FileDesc!).File, Marker));
            if (!((Queue<(string Name, SampleFile File)>)Context).TryDequeue(out var entry))
                return false;
            FileName = entry.Name;
            FileInfo = entry.File.Info();
            _offered?.Add(entry.Name);
            return true;
        }
    }

    public override int GetDirInfoByName(
        object? FileNode, object? FileDesc, string FileName, out string? NormalizedName, out FileInfo FileInfo)
    {
        NormalizedName = null;
        FileInfo = default;
        Step step = Begin("GetDirInfoByName", FileName, $"file={NameOf(FileDesc)} name={RecordedText.Text(FileName)}");
        if (step.IsRefused(out int status))
            return status;
        lock (_lock)
        {
            if (!((Handle)FileDesc!).File.Children.TryGetValue(FileName, out SampleFile? file))
                return step.End(STATUS_OBJECT_NAME_NOT_FOUND);
            NormalizedName = file.Name;
            FileInfo = file.Info();
            return step.End(
                STATUS_SUCCESS, $"normalized={RecordedText.Text(NormalizedName)} {Describe(FileInfo)}");
        }
    }

    private static string Offered()
    {
        IEnumerable<string> names = (_offered ?? []).Select(RecordedText.Text);
        return _offered is not { Count: > 0 } ? "-"
            : _offered.Count <= LongestList ? string.Join('|', names)
            : $"{names.First()}..{names.Last()}";
    }

    /// <summary>Entries in order of their names, behind the two that every directory but the root has.</summary>
    private static IEnumerable<(string Name, SampleFile File)> EntriesAfter(SampleFile directory, string? marker)
    {
        List<(string Name, SampleFile File)> dots =
            directory.Parent is null ? [] : [(".", directory), ("..", directory.Parent)];
        IEnumerable<(string Name, SampleFile File)> entries =
            directory.Children.Values.Select(file => (file.Name, file));
        return marker switch
        {
            null => dots.Concat(entries),
            "." => dots.Skip(1).Concat(entries),
            ".." => entries,
            _ => entries.Where(entry => directory.Children.Comparer.Compare(entry.Name, marker) > 0),
        };
    }

    private int Move(SampleFile file, string path, bool replaces)
    {
        SampleFile? parent = tree.FindParent(path, out string name, out int status);
        if (parent is null)
            return status;
        SampleFile? target = tree.Find(path, out _);
        if (target is not null && target != file)
        {
            if (!replaces)
                return STATUS_OBJECT_NAME_COLLISION;
            if (target.IsDirectory || file.IsDirectory)
                return STATUS_ACCESS_DENIED;
            parent.Children.Remove(target.Name);
        }

        for (SampleFile? above = parent; above is not null; above = above.Parent)
        {
            if (above == file)
                return STATUS_INVALID_PARAMETER;
        }

        file.Parent!.Children.Remove(file.Name);
        file.Name = name;
        file.Parent = parent;
        parent.Children.Add(name, file);
        return STATUS_SUCCESS;
    }
}
