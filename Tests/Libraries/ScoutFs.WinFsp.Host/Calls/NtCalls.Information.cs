using System;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Calls;

/// <summary>Information classes of files.</summary>
public sealed partial class NtCalls
{
    /// <summary>NtQueryInformationFile.</summary>
    /// <param name="buffer">Filled as Windows lays the class out.</param>
    public IoResult QueryInformation(NtFile file, uint informationClass, Span<byte> buffer)
    {
        using var call = Activity.Enter();
        uint needed = informationClass is 4 or 18 or 34 or 35 ? Rights.ReadAttributes : 0;
        if (IsDenied(file, needed, out IoResult denied))
            return denied;
        if (file.File is not { } open)
            return new IoResult(STATUS_INVALID_PARAMETER);
        int status = new InformationWriter(_volume, open).Write(informationClass, buffer, out int length);
        return new IoResult(status, length);
    }

    /// <summary>NtQueryFullAttributesFile: what programs ask of a name without opening it.</summary>
    /// <param name="buffer">Filled as FileNetworkOpenInformation.</param>
    public IoResult QueryFullAttributes(string name, Span<byte> buffer)
    {
        var parameters = new CreateParameters
        {
            Access = Rights.ReadAttributes | Rights.Synchronize,
            Options = FILE_SYNCHRONOUS_IO_NONALERT | FILE_OPEN_FOR_BACKUP_INTENT | FILE_OPEN_REPARSE_POINT,
        };
        IoResult result = Create(name, parameters, out NtFile? file);
        if (file is null)
            return result;
        result = QueryInformation(file, InformationWriter.NetworkOpenClass, buffer);
        Close(file);
        return result;
    }

    /// <summary>Sets FileBasicInformation: attributes and times; 0 leaves each as it is.</summary>
    public IoResult SetBasic(
        NtFile file, uint attributes, long created = 0, long accessed = 0, long written = 0, long changed = 0)
        => Change(file, Rights.WriteAttributes, open
            => _volume.Changes.SetBasic(open, attributes, created, accessed, written, changed));

    /// <summary>Sets FileDispositionInformation(Ex): deletes the file with its last handle, or at once.</summary>
    /// <param name="flags">1 delete, 2 as POSIX does it, 0x10 although it is read-only.</param>
    public IoResult SetDisposition(NtFile file, uint flags)
        => Change(file, Rights.Delete, open => _volume.Changes.SetDisposition(open, flags));

    /// <summary>Sets FileEndOfFileInformation.</summary>
    public IoResult SetEndOfFile(NtFile file, long size)
        => Change(file, Rights.WriteContents, open => _volume.Changes.SetSize(open, (ulong)size, isAllocation: false));

    /// <summary>Sets FileAllocationInformation.</summary>
    public IoResult SetAllocation(NtFile file, long size)
        => Change(file, Rights.WriteContents, open => _volume.Changes.SetSize(open, (ulong)size, isAllocation: true));

    /// <summary>Sets FileRenameInformation(Ex).</summary>
    /// <param name="name">A full name, or one beside the old one, or relative to <paramref name="root"/>.</param>
    /// <param name="flags">1 replace, 2 as POSIX does it, 0x40 although the target is read-only.</param>
    public IoResult Rename(NtFile file, string name, uint flags = 0, NtFile? root = null)
        => Change(file, Rights.Delete, open => Rename(open, name, flags, root));

    /// <summary>Classes that the driver refuses whatever they hold: hard links, the valid length of data.</summary>
    public IoResult SetUnsupported(NtFile file, uint informationClass)
    {
        const uint ValidDataLengthClass = 39;
        bool isLength = informationClass == ValidDataLengthClass;
        return Change(
            file, isLength ? Rights.WriteContents : 0, _ => isLength ? STATUS_INVALID_PARAMETER : STATUS_NOT_SUPPORTED);
    }

    private IoResult Change(NtFile file, uint anyOf, Func<OpenFile, int> change)
    {
        using var call = Activity.Enter();
        if (IsDenied(file, anyOf, out IoResult denied))
            return denied;
        return new IoResult(file.File is { } open ? change(open) : STATUS_INVALID_PARAMETER);
    }

    /// <summary>With more than a bare name, the target's directory is opened first, to add a file to it.</summary>
    private int Rename(OpenFile open, string name, uint flags, NtFile? root)
    {
        if (root is null && !name.StartsWith('\\'))
        {
            string beside = PathNames.Join(PathNames.ParentOf(open.Node.Path), name);
            int valid = _volume.Names.Parse(beside, out string path, out _);
            return valid < 0 || PathNames.MainOf(path) is not null
                ? STATUS_INVALID_PARAMETER
                : _volume.Renamer.Rename(open, name.TrimEnd('\\'), flags);
        }

        int status = _volume.Queries.GetInfo(open, out var info);
        if (status < 0)
            return status;
        status = FindPath(name, root, out string target);
        if (status < 0)
            return status;
        bool isDirectory = (info.FileAttributes & SecurityChecks.DirectoryAttribute) != 0;
        var request = new OpenRequest
        {
            Path = target,
            JoinPath = JoinTo(root, name),
            Caller = Caller,
            Access = Rights.Synchronize | (isDirectory ? Rights.Append : Rights.WriteContents),
            Options = FILE_DIRECTORY_FILE | FILE_OPEN_FOR_BACKUP_INTENT,
            WantsDirectoryOfTarget = true,
        };
        status = Open(request, out OpenFile? directory, out _, out string opened);
        if (directory is null)
            return status;
        status = _volume.Renamer.Rename(open, opened, flags);
        _volume.Closer.Close(directory);
        return status;
    }
}
