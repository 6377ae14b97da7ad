using System;
using Fsp;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Threads;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Calls;

/// <summary>
/// The calls of the NT kernel on files of one simulated volume, with what its I/O manager decides before the driver is
/// asked. Calls may come from many threads.
/// </summary>
public sealed partial class NtCalls
{
    private readonly SimulatedVolume _volume;

    /// <param name="host">A host that is mounted, or about to be.</param>
    public NtCalls(FileSystemHost host)
        => _volume = SimulatedHost.VolumeOf(host);

    /// <summary>Who makes the calls.</summary>
    public Caller Caller { get; set; } = new();

    /// <summary>Follows junctions, as Windows does. The I/O manager of the recordings does not.</summary>
    public bool FollowsJunctions { get; init; }

    /// <summary>Tells when nothing goes on in the volume.</summary>
    public CallActivity Activity => _volume.Activity;

    /// <summary>Lets a test pause the calls of all programs on the volume.</summary>
    public Preemptions Preemptions => _volume.Preemptions;

    /// <summary>
    /// Answers of the file system that met no request, since they were given twice, say. On Windows they may end
    /// somebody else's: there should be none.
    /// </summary>
    public int StrayAnswers => _volume.Dispatcher.StrayAnswers;

    /// <summary>Buffers that the file system wrote to after it had answered: there should be none.</summary>
    public int LateWrites => _volume.ReturnedBuffers.CountChanged();

    /// <summary>The requests for which the driver is retrying a file's lock. On Windows they keep a processor busy.
    /// </summary>
    public int SpinningRequests => _volume.SpinningRequests;

    /// <summary>How often the file system has called NotifyBegin.</summary>
    public int NotifySessions => _volume.NotifySessions;

    /// <summary>NtCreateFile: opens or creates a file, a directory, a stream, or the volume.</summary>
    /// <param name="name">"\??\X:\dir\file", or a name relative to the root.</param>
    public IoResult Create(string name, CreateParameters parameters, out NtFile? file)
    {
        using var call = Activity.Enter();
        file = null;
        if (IsRefused(parameters))
            return new IoResult(STATUS_INVALID_PARAMETER, IsFromIoManager: true);
        int status = FindPath(name, parameters.Root, out string path);
        if (status < 0)
            return new IoResult(status);
        uint access = Rights.Map(parameters.Access);
        if (path.Length == 0)
        {
            file = new NtFile(null, access, parameters.Options);
            return new IoResult(STATUS_SUCCESS, (long)OpenOutcome.Opened);
        }

        var request = new OpenRequest
        {
            Path = path,
            JoinPath = JoinTo(parameters.Root, name),
            Caller = Caller,
            Access = access,
            Share = parameters.Share,
            Disposition = parameters.Disposition,
            Options = parameters.Options,
            Attributes = parameters.Attributes,
            AllocationSize = parameters.AllocationSize,
            ExtendedAttributes = parameters.ExtendedAttributes,
            Security = parameters.Security,
        };
        status = Open(request, out OpenFile? opened, out OpenOutcome outcome, out _);
        if (opened is null)
            return new IoResult(status);
        file = new NtFile(opened, opened.GrantedAccess, parameters.Options);
        return new IoResult(status, (long)outcome);
    }

    /// <summary>NtClose.</summary>
    public IoResult Close(NtFile file)
    {
        using var call = Activity.Enter();
        if (file.File is not null)
            _volume.Closer.Close(file.File);
        return default;
    }

    private static bool IsRefused(CreateParameters parameters)
    {
        const uint Synchronous = FILE_SYNCHRONOUS_IO_ALERT | FILE_SYNCHRONOUS_IO_NONALERT;
        const uint NotForDirectories = FILE_SEQUENTIAL_ONLY | FILE_NO_INTERMEDIATE_BUFFERING | FILE_RANDOM_ACCESS |
            FILE_NO_EA_KNOWLEDGE;
        uint access = Rights.Map(parameters.Access);
        uint options = parameters.Options;
        bool isSynchronous = (options & Synchronous) != 0;
        bool isDirectory = (options & (FILE_DIRECTORY_FILE | FILE_NON_DIRECTORY_FILE)) == FILE_DIRECTORY_FILE;
        return (isSynchronous && (access & Rights.Synchronize) == 0) ||
            (options & Synchronous) == Synchronous ||
            ((options & FILE_DELETE_ON_CLOSE) != 0 && (access & Rights.Delete) == 0) ||
            ((options & FILE_NO_INTERMEDIATE_BUFFERING) != 0 && (parameters.Access & Rights.Append) != 0) ||
            (isDirectory && (options & NotForDirectories) != 0) ||
            (isDirectory && parameters.Disposition is not
                (Disposition.Create or Disposition.Open or Disposition.OpenIf));
    }

    private static Func<string>? JoinTo(NtFile? root, string name) =>
        root?.File is { } open ? () => PathNames.Join(open.Node.Path, name) : null;

    /// <summary>Finds the path on the volume that a name stands for; "" for the volume itself.</summary>
    private int FindPath(string name, NtFile? root, out string path)
    {
        path = name;
        if (root is not null)
        {
            if (name.StartsWith('\\'))
                return STATUS_INVALID_PARAMETER;
            path = PathNames.Join(root.File?.Node.Path ?? "\\", name);
            return STATUS_SUCCESS;
        }

        return _volume.Devices.FindPath(name, out path);
    }

    /// <summary>Opens a path, and again wherever its links lead.</summary>
    /// <param name="path">The one that was opened in the end.</param>
    private int Open(OpenRequest request, out OpenFile? file, out OpenOutcome outcome, out string path)
    {
        file = null;
        path = request.Path;
        outcome = OpenOutcome.Opened;
        if (request.Has(FILE_DIRECTORY_FILE) && request.Has(FILE_NON_DIRECTORY_FILE))
            return STATUS_INVALID_PARAMETER;
        if (request.Has(FILE_OPEN_BY_FILE_ID))
            return STATUS_NOT_IMPLEMENTED;
        for (int links = 0; links < Opener.MaxReparses; links++)
        {
            int status;
            byte[] reparseData;
            _volume.Renames.EnterShared();
            try
            {
                status = _volume.Names.Parse(request.JoinPath?.Invoke() ?? request.Path, out path, out bool hasSlash);
                if (status < 0 || (request.WantsDirectoryOfTarget && PathNames.MainOf(path) is not null))
                    return STATUS_OBJECT_NAME_INVALID;
                request = request with { Path = path, HasBackslash = hasSlash && !request.WantsDirectoryOfTarget };
                status = _volume.Opener.Open(request, out file, out outcome, out reparseData);
            }
            finally
            {
                _volume.Renames.Exit();
            }

            if (status != STATUS_REPARSE)
                return status;
            bool isRelative = false;
            string? target = ReparseBuffer.TagOf(reparseData) switch
            {
                ReparseBuffer.SymbolicLinkTag => ReparseBuffer.LinkTarget(reparseData, out isRelative),
                ReparseBuffer.JunctionTag when FollowsJunctions => ReparseBuffer.JunctionTarget(reparseData, path),
                _ => null,
            };
            if (target is null)
                return STATUS_IO_REPARSE_TAG_NOT_HANDLED;
            if (!isRelative && (status = _volume.Devices.Follow(request, ref target, ref links)) < 0)
                return status;
            request = request with { Path = target, JoinPath = null };
        }

        return STATUS_REPARSE_POINT_NOT_RESOLVED;
    }

    /// <summary>The I/O manager lets a call through when the handle has any of the rights.</summary>
    private static bool IsDenied(NtFile file, uint anyOf, out IoResult result)
    {
        result = new IoResult(STATUS_ACCESS_DENIED, IsFromIoManager: true);
        return anyOf != 0 && (file.GrantedAccess & anyOf) == 0;
    }
}
