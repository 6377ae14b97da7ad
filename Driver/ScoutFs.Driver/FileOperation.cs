namespace ScoutFs.Driver;

/// <summary>The kinds of requests that metrics distinguish, common to FUSE and WinFsp.</summary>
/// <remarks>The names in lower case are label values of a metric; never rename one.</remarks>
public enum FileOperation
{
    Other,
    Lookup,
    GetAttr,
    SetAttr,
    ReadLink,
    Create,
    MkDir,
    Link,
    Unlink,
    Rename,
    Open,
    Close,
    Read,
    Write,
    Fallocate,
    Fsync,
    ReadDir,
    GetXattr,
    SetXattr,
    StatFs,
    Ioctl,
    Lock,
}
