using System;
using System.Runtime.InteropServices;
using Fsp.Interop;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>The library's part of opening a path: checks, then Open or CreateEx, then what a collision means.</summary>
internal sealed class CreateDispatch(Dispatcher dispatcher, OpenRequest request, uint allocationUnit)
{
    private const uint NormalAttribute = 0x80;

    private readonly SecurityChecks _checks =
        new(dispatcher, request.Caller, request.Has(FILE_OPEN_FOR_BACKUP_INTENT));

    private object? _fileNode;
    private object? _fileDesc;
    private FileInfo _info;
    private string? _normalizedName;
    private uint _granted;

    /// <summary>The request that was begun last on this thread.</summary>
    [field: ThreadStatic]
    public static OpenRequest? Current { get; private set; }

    public object? FileNode => _fileNode;

    public object? FileDesc => _fileDesc;

    public FileInfo Info => _info;

    public string? NormalizedName => _normalizedName;

    public uint GrantedAccess => _granted;

    public bool HasCreated { get; private set; }

    /// <summary>Data of the reparse point that Windows has to follow, when the result is REPARSE.</summary>
    public byte[] ReparseData { get; private set; } = [];

    private bool FollowsLinks => !request.Has(FILE_OPEN_REPARSE_POINT);

    public int Run()
    {
        Current = request;
        GuardMode mode = request.Disposition == Disposition.Open ? GuardMode.Shared : GuardMode.Exclusive;
        return dispatcher.RunFor(
            request.Caller, mode,
            () => dispatcher.HandleCreation?.Invoke(request.Disposition, OpenOrCreate) ?? OpenOrCreate());
    }

    private int OpenOrCreate()
    {
        bool onlyCreates = request.Disposition == Disposition.Create;
        int status = onlyCreates ? Create() : Open();
        if (status == STATUS_OBJECT_NAME_NOT_FOUND && request.Creates && !onlyCreates)
            status = Create();
        if (status == STATUS_OBJECT_NAME_COLLISION)
            status = LookAtCollision();
        else if (status == STATUS_OBJECT_NAME_NOT_FOUND && PathNames.MainOf(request.Path) is { } main)
            _ = _checks.AskAttributes(main);
        return status == STATUS_REPARSE ? Resolve() : status;
    }

    private int Open()
    {
        string path = request.WantsDirectoryOfTarget ? PathNames.ParentOf(request.Path) : request.Path;
        _granted = (request.Access & Rights.MaximumAllowed) != 0 ? Rights.All : request.Access;
        int status = request.Caller.IsKernelMode ? STATUS_SUCCESS : CheckAccess(path);
        if (status != STATUS_SUCCESS)
            return status;
        status = dispatcher.Call(files => files.Open(
            path, request.CallbackOptions, _granted, out _fileNode, out _fileDesc, out _info, out _normalizedName));
        if (status >= 0 && request.WantsDirectoryOfTarget)
            _ = _checks.AskAttributes(request.Path);
        return status;
    }

    private int CheckAccess(string path)
    {
        int status = _checks.Ask(path);
        if (status != STATUS_SUCCESS)
            return request.WantsDirectoryOfTarget && status == STATUS_OBJECT_NAME_NOT_FOUND
                ? STATUS_OBJECT_PATH_NOT_FOUND
                : status;
        if ((_checks.Attributes & SecurityChecks.ReparseAttribute) != 0 && FollowsLinks)
            return STATUS_REPARSE;
        status = CheckType(_checks.Attributes);
        return status == STATUS_SUCCESS ? _checks.Authorize(path, request.Access, NeededRights, out _granted) : status;
    }

    private uint NeededRights => request.Disposition switch
    {
        Disposition.Supersede => Rights.Delete,
        Disposition.Overwrite or Disposition.OverwriteIf => Rights.WriteContents,
        _ => 0,
    };

    private int CheckType(uint attributes)
    {
        bool isDirectory = (attributes & SecurityChecks.DirectoryAttribute) != 0;
        bool isReadOnly = (attributes & SecurityChecks.ReadOnlyAttribute) != 0;
        if (!isDirectory && request.HasBackslash)
            return STATUS_OBJECT_NAME_INVALID;
        if (!isDirectory && request.Has(FILE_DIRECTORY_FILE))
            return STATUS_NOT_A_DIRECTORY;
        if (isDirectory && request.Has(FILE_NON_DIRECTORY_FILE))
            return STATUS_FILE_IS_A_DIRECTORY;
        return isReadOnly && request.Has(FILE_DELETE_ON_CLOSE) ? STATUS_CANNOT_DELETE : STATUS_SUCCESS;
    }

    private int Create()
    {
        bool isDirectory = request.Has(FILE_DIRECTORY_FILE);
        if (request.Path == "\\")
            return STATUS_ACCESS_DENIED;
        if (request.HasBackslash && !isDirectory)
            return STATUS_OBJECT_NAME_INVALID;
        if (request.Has(FILE_DELETE_ON_CLOSE) && (request.Attributes & SecurityChecks.ReadOnlyAttribute) != 0)
            return STATUS_CANNOT_DELETE;
        string? main = PathNames.MainOf(request.Path);
        int status = main is null ? CheckDirectory(isDirectory) : CheckMain(main);
        if (status != STATUS_SUCCESS)
            return status;
        _granted = (request.Access & Rights.MaximumAllowed) != 0 ? Rights.All : request.Access;
        byte[]? descriptor = main is null
            ? Inheritance.ForNew(_checks.Descriptor ?? new(), request.Security, isDirectory, request.Caller).ToBytes()
            : null;
        status = CallCreate(descriptor, main is null ? AttributesOfNew(isDirectory) : 0);
        HasCreated = status >= 0;
        return status;
    }

    /// <summary>The directory of a new file must be one, and let it be added.</summary>
    private int CheckDirectory(bool isDirectory)
    {
        string parent = PathNames.ParentOf(request.Path);
        int status = _checks.Ask(parent);
        if (status == STATUS_OBJECT_NAME_NOT_FOUND)
            return STATUS_OBJECT_PATH_NOT_FOUND;
        if (status != STATUS_SUCCESS)
            return status;
        if ((_checks.Attributes & SecurityChecks.ReparseAttribute) != 0)
            return STATUS_REPARSE;
        if ((_checks.Attributes & SecurityChecks.DirectoryAttribute) == 0)
            return STATUS_NOT_A_DIRECTORY;
        return _checks.Authorize(parent, isDirectory ? Rights.Append : Rights.WriteContents, 0, out _);
    }

    /// <summary>A new stream is open to whom its file is open.</summary>
    private int CheckMain(string main)
    {
        int status = _checks.Ask(main);
        return status == STATUS_SUCCESS ? _checks.Authorize(main, request.Access, 0, out _) : status;
    }

    private uint AttributesOfNew(bool isDirectory)
        => (request.Attributes & ~(NormalAttribute | SecurityChecks.DirectoryAttribute)) |
            (isDirectory ? SecurityChecks.DirectoryAttribute : 0);

    private int CallCreate(byte[]? descriptor, uint attributes)
    {
        byte[]? eas = request.ExtendedAttributes;
        GCHandle pinned = eas is null ? default : GCHandle.Alloc(eas, GCHandleType.Pinned);
        IntPtr extra = eas is null ? 0 : pinned.AddrOfPinnedObject();
        int status = dispatcher.Call(files => files.CreateEx(
            request.Path, request.CallbackOptions, _granted, attributes, descriptor,
            OpenRequest.Round(request.AllocationSize, allocationUnit), extra, (uint)(eas?.Length ?? 0),
            ExtraBufferIsReparsePoint: false, out _fileNode, out _fileDesc, out _info, out _normalizedName));
        if (pinned.IsAllocated)
            pinned.Free();
        return status;
    }

    /// <summary>What is in the way may be a link to follow, or a directory where a file was wanted.</summary>
    private int LookAtCollision()
    {
        if (_checks.AskAttributes(request.Path) != STATUS_SUCCESS)
            return STATUS_OBJECT_NAME_COLLISION;
        if ((_checks.Attributes & SecurityChecks.ReparseAttribute) != 0 && FollowsLinks)
            return STATUS_REPARSE;
        bool isDirectory = (_checks.Attributes & SecurityChecks.DirectoryAttribute) != 0;
        return isDirectory && request.Has(FILE_NON_DIRECTORY_FILE)
            ? STATUS_FILE_IS_A_DIRECTORY
            : STATUS_OBJECT_NAME_COLLISION;
    }

    private int Resolve()
    {
        var buffer = new PinnedBuffer(16384);
        IoStatusBlock ioStatus = default;
        IntPtr size = buffer.Bytes.Length;
        int status = dispatcher.Call(files =>
        {
            unsafe
            {
                IntPtr room = size;
                int result = files.ResolveReparsePoints(
                    request.Path, (uint)_checks.LinkStart, FollowsLinks, out ioStatus, buffer.Address, (IntPtr)(&room));
                size = room;
                return result;
            }
        });
        ReparseData = buffer.Bytes[..checked((int)size)];
        return status;
    }
}
