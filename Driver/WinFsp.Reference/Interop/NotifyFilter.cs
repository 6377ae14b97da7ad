using System;

namespace Fsp.Interop;

/// <summary>The FILE_NOTIFY_CHANGE_* flags, which select the watchers to notify.</summary>
[Flags]
public enum NotifyFilter : uint
{
    None = 0,
    ChangeFileName = 0x1,
    ChangeDirName = 0x2,
    ChangeAttributes = 0x4,
    ChangeSize = 0x8,
    ChangeLastWrite = 0x10,
    ChangeLastAccess = 0x20,
    ChangeCreation = 0x40,
    ChangeEa = 0x80,
    ChangeSecurity = 0x100,
    ChangeStreamName = 0x200,
    ChangeStreamSize = 0x400,
    ChangeStreamWrite = 0x800,
}
