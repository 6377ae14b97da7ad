namespace ScoutFs.Driver.WinFsp.Primitives;

/// <summary>The NTSTATUS codes that this front end returns.</summary>
internal enum NtStatus : uint
{
    Success = 0,
    Reparse = 0x104,
    InvalidEaName = 0x80000013,
    EaListInconsistent = 0x80000014,
    InvalidParameter = 0xc000000d,
    InvalidDeviceRequest = 0xc0000010,
    EndOfFile = 0xc0000011,
    AccessDenied = 0xc0000022,
    BufferTooSmall = 0xc0000023,
    ObjectNameInvalid = 0xc0000033,
    ObjectNameNotFound = 0xc0000034,
    ObjectNameCollision = 0xc0000035,
    ObjectPathNotFound = 0xc000003a,
    SharingViolation = 0xc0000043,
    EasNotSupported = 0xc000004f,
    EaTooLarge = 0xc0000050,
    DeletePending = 0xc0000056,
    InvalidOwner = 0xc000005a,
    InvalidSecurityDescriptor = 0xc0000079,
    DiskFull = 0xc000007f,
    FileInvalid = 0xc0000098,
    InsufficientResources = 0xc000009a,
    MediaWriteProtected = 0xc00000a2,
    DeviceNotReady = 0xc00000a3,
    IoTimeout = 0xc00000b5,
    FileIsADirectory = 0xc00000ba,
    NotSupported = 0xc00000bb,
    NotSameDevice = 0xc00000d4,
    UnexpectedIoError = 0xc00000e9,
    DirectoryNotEmpty = 0xc0000101,
    FileCorruptError = 0xc0000102,
    NotADirectory = 0xc0000103,
    Cancelled = 0xc0000120,
    CannotDelete = 0xc0000121,
    IoDeviceError = 0xc0000185,

    /// <summary>Internal: Windows must send the open again (<see cref="Hosting.OpenReparse"/>).</summary>
    Retry = 0xc000022d,
    TooManyLinks = 0xc0000265,
    FileIsOffline = 0xc0000267,
    VolumeDismounted = 0xc000026e,
    NotAReparsePoint = 0xc0000275,
    IoReparseTagMismatch = 0xc0000277,
    IoReparseDataInvalid = 0xc0000278,
    ReparsePointNotResolved = 0xc0000280,
    ReparseAttributeConflict = 0xc00002b2,
    DiskQuotaExceeded = 0xc0000802,
    FileTooLarge = 0xc0000904,

    /// <summary>Internal: Windows must send the open again with a <see cref="Names.PathAlias"/>.</summary>
    RetryByAlias = 0xe0000001,

    /// <summary>Internal: the open must wait off the drive (<see cref="Opens.ParkedOpens"/>).</summary>
    Park = 0xe0000002,

    /// <summary>Internal: the front end must look the path up again.</summary>
    Restart = 0xe0000003,
}

/// <summary>An NTSTATUS and, on success, a value.</summary>
internal readonly record struct NtResult<T>(NtStatus Status, T Value = default!)
{
    public static implicit operator NtResult<T>(NtStatus status) => new(status);

    public static implicit operator NtResult<T>(T value) => new(NtStatus.Success, value);
}
