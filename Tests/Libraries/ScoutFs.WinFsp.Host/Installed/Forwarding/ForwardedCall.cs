namespace ScoutFs.WinFsp.Host.Installed.Forwarding;

/// <summary>The calls that drive-redirect.dll forwards. The order is that of <c>enum call</c> in redirect.h.</summary>
internal enum ForwardedCall
{
    // NT calls that take a name.
    Create,
    QueryAttributes,

    // NT calls that take a file handle.
    Close,
    Read,
    Write,
    Flush,
    Lock,
    Unlock,
    QueryInformation,
    SetInformation,
    QueryVolume,
    QueryDirectory,
    NotifyChange,
    QuerySecurity,
    SetSecurity,
    QueryEa,
    SetEa,
    FsControl,
    DeviceControl,
    Map,

    // Calls that take a mapped view.
    ReadView,
    WriteView,
    FlushView,
    Unmap,

    // Win32 functions. The reply's Information is the Win32 error.
    DeleteFile,
    RemoveDirectory,
    SetFileAttributes,
    MoveFile,
    CopyFile,
    ReplaceFile,
    CreateSymbolicLink,
}
