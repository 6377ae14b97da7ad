using System;
using Fsp.Interop;
using ScoutFs.Testing.Windows.Recordings;

namespace ScoutFs.WinFsp.Sample;

/// <summary>Opening, creating and closing.</summary>
internal sealed partial class SampleFileSystem
{
    public override int GetSecurityByName(string FileName, out uint FileAttributes, ref byte[]? SecurityDescriptor)
    {
        FileAttributes = 0;
        Step step = Begin(
            "GetSecurityByName", FileName,
            $"name={RecordedText.Text(FileName)} sd={(SecurityDescriptor is null ? "null" : "wanted")}");
        if (step.IsRefused(out int status))
            return status;
        lock (_lock)
        {
            SampleFile? file = tree.Find(FileName, out status);
            if (file is null)
                return step.End(status);
            FileAttributes = file.Info().FileAttributes;
            if (SecurityDescriptor is not null)
                SecurityDescriptor = file.Owner.Security;
            return step.End(STATUS_SUCCESS, $"attributes={RecordedText.Hex(FileAttributes)}");
        }
    }

    public override int CreateEx(
        string FileName, uint CreateOptions, uint GrantedAccess, uint FileAttributes, byte[]? SecurityDescriptor,
        ulong AllocationSize, IntPtr ExtraBuffer, uint ExtraLength, bool ExtraBufferIsReparsePoint,
        out object? FileNode, out object? FileDesc, out FileInfo FileInfo, out string? NormalizedName)
    {
        FileNode = FileDesc = NormalizedName = null;
        FileInfo = default;
        string extra = ExtraBuffer == 0 ? "null" : (ExtraBufferIsReparsePoint ? "reparse" : "ea") + ExtraLength;
        Step step = Begin(
            "CreateEx", FileName,
            $"name={RecordedText.Text(FileName)} options={RecordedText.Hex(CreateOptions)} " +
            $"granted={RecordedText.Hex(GrantedAccess)} attributes={RecordedText.Hex(FileAttributes)} " +
            $"sd={RecordedText.Descriptor(SecurityDescriptor)} allocation={AllocationSize} extra={extra}");
        if (step.IsRefused(out int status))
            return status;
        lock (_lock)
        {
            if (tree.Find(FileName, out status) is not null)
                return step.End(STATUS_OBJECT_NAME_COLLISION);
            bool isDirectory = (CreateOptions & FILE_DIRECTORY_FILE) != 0;
            SampleFile? file = FileName.Contains(':', StringComparison.Ordinal)
                ? MakeStream(FileName, out status)
                : MakeFile(FileName, isDirectory, FileAttributes, out status);
            if (file is null)
                return step.End(status);
            file.Security = SecurityDescriptor ?? SampleTree.OpenToAll;
            file.AllocationSize = SampleFile.Round(AllocationSize);
            if (ExtraBuffer != 0 && ExtraBufferIsReparsePoint)
                file.Reparse = Copy(ExtraBuffer, ExtraLength);
            else if (ExtraBuffer != 0)
                SetEaEntries(file, new Handle(0, file), ExtraBuffer, ExtraLength);
            return Open(step, file, FileName, out FileNode, out FileDesc, out FileInfo, out NormalizedName);
        }
    }

    public override int Open(
        string FileName, uint CreateOptions, uint GrantedAccess, out object? FileNode, out object? FileDesc,
        out FileInfo FileInfo, out string? NormalizedName)
    {
        FileNode = FileDesc = NormalizedName = null;
        FileInfo = default;
        Step step = Begin(
            "Open", FileName,
            $"name={RecordedText.Text(FileName)} options={RecordedText.Hex(CreateOptions)} " +
            $"granted={RecordedText.Hex(GrantedAccess)}");
        if (step.IsRefused(out int status))
            return status;
        Opening?.Invoke();
        lock (_lock)
        {
            SampleFile? file = tree.Find(FileName, out status);
            return file is null
                ? step.End(status)
                : Open(step, file, FileName, out FileNode, out FileDesc, out FileInfo, out NormalizedName);
        }
    }

    public override int OverwriteEx(
        object? FileNode, object? FileDesc, uint FileAttributes, bool ReplaceFileAttributes, ulong AllocationSize,
        IntPtr Ea, uint EaLength, out FileInfo FileInfo)
    {
        FileInfo = default;
        Step step = Begin(
            "OverwriteEx", FileDesc,
            $"attributes={RecordedText.Hex(FileAttributes)} replace={RecordedText.Flag(ReplaceFileAttributes)} " +
            $"allocation={AllocationSize} ea={(Ea == 0 ? "null" : EaLength)}");
        if (step.IsRefused(out int status))
            return status;
        lock (_lock)
        {
            SampleFile file = ((Handle)FileDesc!).File;
            file.Data = [];
            file.AllocationSize = SampleFile.Round(AllocationSize);
            file.Owner.Written = file.Owner.Accessed = file.Owner.Changed = ChangeTime;
            if (file.Main is null)
            {
                file.Attributes = FileAttributes | (ReplaceFileAttributes ? 0 : file.Attributes);
                file.Streams.Clear();
                file.Eas.Clear();
                if (Ea != 0)
                    SetEaEntries(FileNode, FileDesc, Ea, EaLength);
            }

            FileInfo = file.Info();
            return step.End(STATUS_SUCCESS, Describe(FileInfo));
        }
    }

    public override void Cleanup(object? FileNode, object? FileDesc, string? FileName, uint Flags)
    {
        Step step = Begin(
            "Cleanup", FileDesc, $"name={RecordedText.Text(FileName)} flags={RecordedText.Hex(Flags)}");
        if (FileDesc is not Handle { File: SampleFile file })
        {
            step.End(STATUS_SUCCESS);
            return;
        }

        lock (_lock)
        {
            if ((Flags & CleanupSetArchiveBit) != 0 && file.Main is null)
                file.Attributes |= ArchiveAttribute;
            if ((Flags & CleanupSetLastAccessTime) != 0)
                file.Owner.Accessed = ChangeTime;
            if ((Flags & CleanupSetLastWriteTime) != 0)
                file.Owner.Written = ChangeTime;
            if ((Flags & CleanupSetChangeTime) != 0)
                file.Owner.Changed = ChangeTime;
            if ((Flags & CleanupSetAllocationSize) != 0)
                file.AllocationSize = 0;
            step.End(STATUS_SUCCESS, (Flags & CleanupDelete) == 0 ? "" : Remove(file) ? "removed" : "kept");
        }
    }

    public override void Close(object? FileNode, object? FileDesc)
    {
        if (IsTraced)
            transcript.AddClose((FileDesc as Handle)?.Number ?? 0, $". Close file={NameOf(FileDesc)}");
    }

    private static bool Remove(SampleFile file)
    {
        if (file.Children.Count > 0)
            return false;
        SampleFile? found = null;
        if (file.Main is not null)
            file.Main.Streams.Remove(file.Name);
        else if (file.Parent?.Children.TryGetValue(file.Name, out found) == true && found == file)
            file.Parent.Children.Remove(file.Name);
        return true;
    }

    private SampleFile? MakeFile(string path, bool isDirectory, uint attributes, out int status)
        => tree.FindParent(path, out string name, out status) is { } parent
            ? tree.Add(parent, name, isDirectory, attributes, ChangeTime)
            : null;

    private SampleFile? MakeStream(string path, out int status)
    {
        string[] parts = path.Split(':');
        return tree.Find(parts[0], out status) is { } main ? tree.AddStream(main, parts[1], []) : null;
    }

    private int Open(
        Step step, SampleFile file, string asked, out object? fileNode, out object? fileDesc, out FileInfo info,
        out string? normalizedName)
    {
        var handle = new Handle(++_lastHandle, file);
        fileNode = file;
        fileDesc = handle;
        info = file.Info();
        normalizedName = step.Deviation?.NormalizedName ?? file.Path;
        string shown = normalizedName == asked ? "" : $" normalized={RecordedText.Text(normalizedName)}";
        return step.End(STATUS_SUCCESS, $"file={NameOf(handle)} {Describe(info)}{shown}");
    }
}
