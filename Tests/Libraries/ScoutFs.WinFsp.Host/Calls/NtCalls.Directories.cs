using System;
using Fsp.Interop;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Calls;

/// <summary>Listings and their changes.</summary>
public sealed partial class NtCalls
{
    /// <summary>NtQueryDirectoryFile.</summary>
    /// <param name="pattern">Counts for the first call of a handle, and with <paramref name="restarts"/>.</param>
    /// <param name="buffer">Filled as Windows lays the class out.</param>
    public IoResult QueryDirectory(
        NtFile file, uint informationClass, string? pattern, bool isSingle, bool restarts, Span<byte> buffer)
    {
        using var call = Activity.Enter();
        if (IsDenied(file, Rights.ReadContents, out IoResult denied))
            return denied;
        if (file.File is not { } open || DirectoryFormat.Of(informationClass) is not { } format)
            return new IoResult(STATUS_INVALID_PARAMETER);
        int status = _volume.Listing.Query(open, format, pattern, isSingle, restarts, buffer, out int length);
        return new IoResult(status, length);
    }

    /// <summary>NtNotifyChangeDirectoryFile, called again and again on a thread of its own.</summary>
    public NtWatch Watch(NtFile directory, NotifyFilter filter, bool includesBelow)
    {
        if (directory.File is not { } open)
            throw new ArgumentException("Only directories can be watched.", nameof(directory));
        return new NtWatch(_volume.Watchers.Add(open, filter, includesBelow));
    }
}
