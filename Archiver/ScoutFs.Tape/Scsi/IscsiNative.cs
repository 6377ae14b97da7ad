using System.Runtime.InteropServices;

namespace ScoutFs.Tape.Scsi;

/// <summary>libiscsi 7, an initiator in user space.</summary>
internal static unsafe partial class IscsiNative
{
    public const string Library = "libiscsi.so.7";

    [LibraryImport(Library, EntryPoint = "iscsi_create_context", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint CreateContext(string initiator);

    [LibraryImport(Library, EntryPoint = "iscsi_set_targetname", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int SetTarget(nint context, string target);

    [LibraryImport(Library, EntryPoint = "iscsi_set_session_type")]
    public static partial int SetSessionType(nint context, int type);

    [LibraryImport(Library, EntryPoint = "iscsi_set_noautoreconnect")]
    public static partial void SetNoReconnect(nint context, int isSet);

    [LibraryImport(Library, EntryPoint = "iscsi_connect_async", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Connect(
        nint context, string portal, delegate* unmanaged<nint, int, nint, int*, void> done, int* status);

    [LibraryImport(Library, EntryPoint = "iscsi_login_async")]
    public static partial int Login(nint context, delegate* unmanaged<nint, int, nint, int*, void> done, int* status);

    [LibraryImport(Library, EntryPoint = "iscsi_scsi_command_async")]
    public static partial int Submit(
        nint context, int lun, Task* task, delegate* unmanaged<nint, int, nint, int*, void> done, nint data,
        int* status);

    [LibraryImport(Library, EntryPoint = "iscsi_get_fd")]
    public static partial int GetDescriptor(nint context);

    [LibraryImport(Library, EntryPoint = "iscsi_which_events")]
    public static partial int GetEvents(nint context);

    [LibraryImport(Library, EntryPoint = "iscsi_service")]
    public static partial int Service(nint context, int events);

    [LibraryImport(Library, EntryPoint = "iscsi_destroy_context")]
    public static partial int Destroy(nint context);

    [LibraryImport(Library, EntryPoint = "scsi_create_task")]
    public static partial Task* CreateTask(int commandBytes, byte* command, int direction, int dataBytes);

    [LibraryImport(Library, EntryPoint = "scsi_task_add_data_in_buffer")]
    public static partial int AddDataIn(Task* task, int length, byte* buffer);

    [LibraryImport(Library, EntryPoint = "scsi_task_add_data_out_buffer")]
    public static partial int AddDataOut(Task* task, int length, byte* buffer);

    [LibraryImport(Library, EntryPoint = "scsi_free_scsi_task")]
    public static partial void Free(Task* task);

    /// <summary>The fields of struct scsi_task that are read, on a 64-bit system.</summary>
    [StructLayout(LayoutKind.Explicit)]
    public struct Task
    {
        [FieldOffset(32)]
        public int ResidualKind;

        [FieldOffset(40)]
        public long ResidualBytes;

        [FieldOffset(64)]
        public int ResponseBytes;

        /// <summary>After CHECK CONDITION, two bytes of length and the sense data.</summary>
        [FieldOffset(72)]
        public byte* Response;
    }
}
