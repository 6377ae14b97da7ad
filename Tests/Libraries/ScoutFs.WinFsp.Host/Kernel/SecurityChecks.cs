using System.Collections.Generic;
using ScoutFs.WinFsp.Host.Security;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>
/// Asks the file system for descriptors and decides whether a caller gets what it wants, as WinFsp's library does
/// before every open.
/// </summary>
internal sealed class SecurityChecks(Dispatcher dispatcher, Caller caller, bool hasBackupIntent)
{
    public const uint ReadOnlyAttribute = 0x1;
    public const uint DirectoryAttribute = 0x10;
    public const uint ReparseAttribute = 0x400;

    /// <summary>Rights that the read-only attribute takes away.</summary>
    private const uint ReadOnlyDenies = Rights.WriteContents | Rights.Append | Rights.DeleteChild;

    /// <summary>What the last name looked at was: its attributes, and its place if it is a link.</summary>
    public uint Attributes { get; private set; }

    /// <summary>Where the component of a link begins that resolving has to start with.</summary>
    public int LinkStart { get; private set; }

    /// <summary>Descriptor of the last name looked at; null when the file system has none.</summary>
    public SecurityDescriptor? Descriptor { get; private set; }

    private uint PrivilegedRights
        => !hasBackupIntent
            ? 0
            : (caller.MayBackUp ? Rights.AllRead | Rights.Traverse : 0) |
                (caller.MayRestore
                    ? Rights.AllWrite | Rights.WriteDacl | Rights.WriteOwner | Rights.Delete
                    : 0);

    /// <summary>Asks only whether a name exists, and for its attributes.</summary>
    public int AskAttributes(string path)
    {
        uint attributes = 0;
        byte[]? none = null;
        int status = dispatcher.Call(files => files.GetSecurityByName(path, out attributes, ref none));
        Attributes = attributes;
        LinkStart = StartOf(path);
        return status;
    }

    /// <summary>Asks for a name and its descriptor; before, for each directory that the caller must pass.</summary>
    public int Ask(string path)
    {
        if (!caller.MayTraverse)
        {
            foreach (string directory in DirectoriesAbove(path))
            {
                int passed = Pass(directory);
                if (passed != STATUS_SUCCESS)
                    return passed;
            }
        }

        return AskDescriptor(path);
    }

    /// <summary>Decides on the name that was asked for last.</summary>
    /// <param name="needed">Rights that the disposition needs, whoever asked for them.</param>
    /// <param name="granted">What the handle may do.</param>
    public int Authorize(string path, uint wanted, uint needed, out uint granted)
    {
        uint attributes = Attributes;
        bool wantsAll = (wanted & Rights.MaximumAllowed) != 0;
        uint asked = wanted & ~Rights.MaximumAllowed;
        granted = wantsAll ? Rights.All : asked;
        if (Descriptor is null)
            return STATUS_SUCCESS;
        if ((asked & Rights.AccessSystemSecurity) != 0 && !caller.MayAudit)
            return STATUS_ACCESS_DENIED;

        uint allowed = AccessCheck.Allowed(Descriptor, caller);
        uint rest = (asked & ~(PrivilegedRights | Rights.AccessSystemSecurity)) | needed;
        bool isReadOnly = (attributes & (ReadOnlyAttribute | DirectoryAttribute)) == ReadOnlyAttribute;
        if ((rest & ~allowed) != 0 || (wantsAll && allowed == 0))
        {
            bool mayAskAbove = (wanted & (Rights.MaximumAllowed | Rights.Delete | Rights.ReadAttributes)) != 0 ||
                (needed & Rights.Delete) != 0;
            if (path == "\\" || !mayAskAbove)
                return STATUS_ACCESS_DENIED;
            allowed |= AllowedByDirectory(PathNames.ParentOf(path));
            if ((rest & ~allowed) != 0 || wantsAll)
                return STATUS_ACCESS_DENIED;
        }

        if (isReadOnly && (rest & ReadOnlyDenies) != 0)
            return STATUS_ACCESS_DENIED;
        if (wantsAll)
            granted = (allowed & ~(isReadOnly ? ReadOnlyDenies : 0)) | asked;
        return STATUS_SUCCESS;
    }

    /// <summary>Where the last component of a path begins; 0 directly below the root.</summary>
    private static int StartOf(string path)
    {
        int last = path.LastIndexOf('\\');
        return last <= 0 ? 0 : last + 1;
    }

    private static IEnumerable<string> DirectoriesAbove(string path)
    {
        if (path == "\\")
            yield break;
        yield return "\\";
        for (int end = path.IndexOf('\\', 1); end >= 0; end = path.IndexOf('\\', end + 1))
            yield return path[..end];
    }

    private int Pass(string directory)
    {
        int status = AskDescriptor(directory);
        if (status == STATUS_OBJECT_NAME_NOT_FOUND)
            return STATUS_OBJECT_PATH_NOT_FOUND;
        if (status != STATUS_SUCCESS)
            return status;
        if ((Attributes & ReparseAttribute) != 0)
            return STATUS_REPARSE;
        return Descriptor is null || (AccessCheck.Allowed(Descriptor, caller) & Rights.Traverse) != 0
            ? STATUS_SUCCESS
            : STATUS_ACCESS_DENIED;
    }

    private int AskDescriptor(string path)
    {
        uint attributes = 0;
        byte[]? descriptor = [];
        int status = dispatcher.Call(files => files.GetSecurityByName(path, out attributes, ref descriptor));
        Attributes = attributes;
        LinkStart = status == STATUS_REPARSE ? 0 : StartOf(path);
        Descriptor = status == STATUS_SUCCESS && descriptor is { Length: > 0 }
            ? SecurityDescriptor.Read(descriptor)
            : null;
        return status;
    }

    /// <summary>A directory whose entries may be deleted and listed stands in for those two rights.</summary>
    private uint AllowedByDirectory(string directory)
    {
        if (AskDescriptor(directory) != STATUS_SUCCESS)
            return 0;
        uint allowed = Descriptor is null ? Rights.All : AccessCheck.Allowed(Descriptor, caller);
        return ((allowed & Rights.DeleteChild) != 0 ? Rights.Delete : 0) |
            ((allowed & Rights.ReadContents) != 0 ? Rights.ReadAttributes : 0);
    }
}
