using System.Runtime.InteropServices;

namespace ScoutFs.Service.Tests.Fencing;

/// <summary>What is used of libiscsi 7, an initiator that needs no kernel.</summary>
internal static unsafe partial class IscsiNative
{
    public const int ToDisk = 2;
    public const int FromDisk = 1;

    private const string Library = "libiscsi.so.7";

    [LibraryImport(Library, EntryPoint = "iscsi_create_context", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint CreateContext(string initiator);

    [LibraryImport(Library, EntryPoint = "iscsi_set_targetname", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int SetTarget(nint context, string target);

    [LibraryImport(Library, EntryPoint = "iscsi_set_session_type")]
    public static partial int SetSessionType(nint context, int type);

    [LibraryImport(Library, EntryPoint = "iscsi_set_timeout")]
    public static partial int SetTimeout(nint context, int seconds);

    [LibraryImport(Library, EntryPoint = "iscsi_full_connect_sync", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Connect(nint context, string portal, int lun);

    [LibraryImport(Library, EntryPoint = "iscsi_get_error")]
    public static partial byte* GetError(nint context);

    [LibraryImport(Library, EntryPoint = "iscsi_destroy_context")]
    public static partial int Destroy(nint context);

    [LibraryImport(Library, EntryPoint = "scsi_create_task")]
    public static partial Task* CreateTask(int commandBytes, byte* command, int direction, int dataBytes);

    [LibraryImport(Library, EntryPoint = "iscsi_scsi_command_sync")]
    public static partial Task* Execute(nint context, int lun, Task* task, Data* data);

    [LibraryImport(Library, EntryPoint = "scsi_free_scsi_task")]
    public static partial void Free(Task* task);

    /// <summary>struct scsi_task, as far as it is read.</summary>
    [StructLayout(LayoutKind.Explicit)]
    public struct Task
    {
        [FieldOffset(0)]
        public int Status;

        [FieldOffset(52)]
        public int SenseKey;

        [FieldOffset(56)]
        public int SenseCode;

        [FieldOffset(64)]
        public int ReplyBytes;

        [FieldOffset(72)]
        public byte* Answer;
    }

    /// <summary>struct iscsi_data.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct Data
    {
        public nint Length;
        public byte* Bytes;
    }
}
