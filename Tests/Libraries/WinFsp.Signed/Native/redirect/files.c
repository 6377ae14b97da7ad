// System calls that take the handle of a file.

#include "redirect.h"

// FILE_USE_FILE_POINTER_POSITION.
enum { FILE_POSITION_OFFSET = -2 };

// The first parameters of the calls that can be asynchronous.
#define ASYNC_PARAMETERS HANDLE handle, HANDLE event, PIO_APC_ROUTINE apc, void *context, IO_STATUS_BLOCK *io
#define ASYNC_ARGUMENTS handle, event, apc, context, io

// Both forward the request that their arguments initialize, for the variable "file".
#define SUBMIT_ASYNC(...) submit(file, (struct completion){ io, event, apc, context }, (struct request){ __VA_ARGS__ })
#define SUBMIT(...) submit(file, (struct completion){ .io = io }, (struct request){ __VA_ARGS__ })

SYSTEM_CALL(NtReadFile, ASYNC_PARAMETERS, void *buffer, ULONG length, LARGE_INTEGER *offset, ULONG *key)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtReadFile(ASYNC_ARGUMENTS, buffer, length, offset, key);
    if (!offset && file.is_overlapped)
        return STATUS_INVALID_PARAMETER;
    write_back_sections();
    return SUBMIT_ASYNC(.call = READ, .arguments = { offset ? offset->QuadPart : FILE_POSITION_OFFSET },
        .output = buffer, .output_length = length);
}

SYSTEM_CALL(NtWriteFile, ASYNC_PARAMETERS, const void *buffer, ULONG length, LARGE_INTEGER *offset, ULONG *key)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtWriteFile(ASYNC_ARGUMENTS, buffer, length, offset, key);
    if (!offset && file.is_overlapped)
        return STATUS_INVALID_PARAMETER;
    write_back_sections();
    struct request request = {
        .call = WRITE, .id = file.id, .arguments = { offset ? offset->QuadPart : FILE_POSITION_OFFSET },
        .input = buffer, .input_length = length };
    struct reply reply = forward(file.drive, request);
    if (reply.status >= 0)
        update_sections(file, request.arguments[0], buffer, reply.information);
    return complete(file, (struct completion){ io, event, apc, context }, reply, 0);
}

SYSTEM_CALL(NtFlushBuffersFile, HANDLE handle, IO_STATUS_BLOCK *io)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtFlushBuffersFile(handle, io);
    NTSTATUS status = write_back_sections();
    return status < 0 ? status : SUBMIT(.call = FLUSH);
}

SYSTEM_CALL(NtLockFile, ASYNC_PARAMETERS, LARGE_INTEGER *offset, LARGE_INTEGER *length, ULONG *key,
    BOOLEAN fails_immediately, BOOLEAN is_exclusive)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtLockFile(ASYNC_ARGUMENTS, offset, length, key, fails_immediately, is_exclusive);
    return SUBMIT_ASYNC(
        .call = LOCK, .arguments = { offset->QuadPart, length->QuadPart, is_exclusive, fails_immediately });
}

SYSTEM_CALL(NtUnlockFile, HANDLE handle, IO_STATUS_BLOCK *io, LARGE_INTEGER *offset, LARGE_INTEGER *length, ULONG *key)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtUnlockFile(handle, io, offset, length, key);
    return SUBMIT(.call = UNLOCK, .arguments = { offset->QuadPart, length->QuadPart });
}

SYSTEM_CALL(NtQueryInformationFile, HANDLE handle, IO_STATUS_BLOCK *io, void *buffer, ULONG length, ULONG kind)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtQueryInformationFile(handle, io, buffer, length, kind);
    return SUBMIT(.call = QUERY_INFORMATION, .arguments = { kind }, .output = buffer, .output_length = length);
}

// Finds the directory that a new name is relative to; false if the name is on another drive.
static bool find_rename_root(struct object file, const FILE_RENAME_INFORMATION *target, struct object *root)
{
    if (target->RootDirectory)
        return find_file(target->RootDirectory, root) && root->drive == file.drive;
    return target->FileName[0] != '\\' || drive_of(target->FileName, target->FileNameLength) == file.drive;
}

SYSTEM_CALL(NtSetInformationFile, HANDLE handle, IO_STATUS_BLOCK *io, void *buffer, ULONG length, ULONG kind)
{
    struct object file, root = { 0 };
    if (!find_file(handle, &file))
        return real_NtSetInformationFile(handle, io, buffer, length, kind);
    switch (kind)
    {
    case FileCompletionInformation:
        if (!file.is_overlapped || file.port)
            return io->Status = STATUS_INVALID_PARAMETER;
        file.port = ((HANDLE *)buffer)[0];
        file.key = ((ULONG_PTR *)buffer)[1];
        update_object(file);
        return io->Status = STATUS_SUCCESS;
    case IO_COMPLETION_NOTIFICATION_CLASS:
        file.notification_modes |= *(ULONG *)buffer;
        update_object(file);
        return io->Status = STATUS_SUCCESS;
    case FileRenameInformation:
    case RENAME_EX_CLASS:
        if (!find_rename_root(file, buffer, &root))
            return io->Status = STATUS_NOT_SAME_DEVICE;
    }

    return SUBMIT(.call = SET_INFORMATION, .arguments = { kind, root.id }, .input = buffer, .input_length = length);
}

SYSTEM_CALL(NtQueryVolumeInformationFile, HANDLE handle, IO_STATUS_BLOCK *io, void *buffer, ULONG length, ULONG kind)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtQueryVolumeInformationFile(handle, io, buffer, length, kind);
    return SUBMIT(.call = QUERY_VOLUME, .arguments = { kind }, .output = buffer, .output_length = length);
}

SYSTEM_CALL(NtQueryDirectoryFile, ASYNC_PARAMETERS, void *buffer, ULONG length, ULONG kind, BOOLEAN is_single,
    UNICODE_STRING *pattern, BOOLEAN restarts)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtQueryDirectoryFile(ASYNC_ARGUMENTS, buffer, length, kind, is_single, pattern, restarts);
    return SUBMIT_ASYNC(.call = QUERY_DIRECTORY, .arguments = { kind, is_single, restarts },
        .input = pattern ? pattern->Buffer : NULL, .input_length = pattern ? pattern->Length : 0,
        .output = buffer, .output_length = length);
}

SYSTEM_CALL(NtNotifyChangeDirectoryFile, ASYNC_PARAMETERS, void *buffer, ULONG length, ULONG filter, BOOLEAN subtree)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtNotifyChangeDirectoryFile(ASYNC_ARGUMENTS, buffer, length, filter, subtree);
    return SUBMIT_ASYNC(
        .call = NOTIFY_CHANGE, .arguments = { filter, subtree }, .output = buffer, .output_length = length);
}

SYSTEM_CALL(NtQuerySecurityObject, HANDLE handle, SECURITY_INFORMATION parts, void *buffer, ULONG length, ULONG *needed)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtQuerySecurityObject(handle, parts, buffer, length, needed);
    IO_STATUS_BLOCK io[1];
    NTSTATUS status = SUBMIT(.call = QUERY_SECURITY, .arguments = { parts }, .output = buffer, .output_length = length);
    *needed = io->Information;
    return status;
}

SYSTEM_CALL(NtSetSecurityObject, HANDLE handle, SECURITY_INFORMATION parts, void *descriptor)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtSetSecurityObject(handle, parts, descriptor);
    IO_STATUS_BLOCK io[1];
    void *input = allocate(copy_descriptor(descriptor, NULL));
    NTSTATUS status = SUBMIT(.call = SET_SECURITY, .arguments = { parts }, .input = input,
        .input_length = copy_descriptor(descriptor, input));
    free(input);
    return status;
}

SYSTEM_CALL(NtQueryEaFile, HANDLE handle, IO_STATUS_BLOCK *io, void *buffer, ULONG length, BOOLEAN is_single,
    void *names, ULONG names_length, ULONG *index, BOOLEAN restarts)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtQueryEaFile(handle, io, buffer, length, is_single, names, names_length, index, restarts);
    if (index)
        not_simulated("extended attributes cannot be queried by index.");
    return SUBMIT(.call = QUERY_EA, .arguments = { is_single, restarts }, .input = names, .input_length = names_length,
        .output = buffer, .output_length = length);
}

SYSTEM_CALL(NtSetEaFile, HANDLE handle, IO_STATUS_BLOCK *io, void *buffer, ULONG length)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtSetEaFile(handle, io, buffer, length);
    return SUBMIT(.call = SET_EA, .input = buffer, .input_length = length);
}

SYSTEM_CALL(NtFsControlFile, ASYNC_PARAMETERS, ULONG code, void *input, ULONG input_length, void *output,
    ULONG output_length)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtFsControlFile(ASYNC_ARGUMENTS, code, input, input_length, output, output_length);
    return SUBMIT_ASYNC(.call = FS_CONTROL, .arguments = { code }, .input = input, .input_length = input_length,
        .output = output, .output_length = output_length);
}

SYSTEM_CALL(NtDeviceIoControlFile, ASYNC_PARAMETERS, ULONG code, void *input, ULONG input_length, void *output,
    ULONG output_length)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtDeviceIoControlFile(ASYNC_ARGUMENTS, code, input, input_length, output, output_length);
    return SUBMIT_ASYNC(.call = DEVICE_CONTROL, .arguments = { code }, .input = input, .input_length = input_length,
        .output = output, .output_length = output_length);
}

void hook_files(void)
{
    HOOK_SYSTEM_CALL(NtReadFile);
    HOOK_SYSTEM_CALL(NtWriteFile);
    HOOK_SYSTEM_CALL(NtFlushBuffersFile);
    HOOK_SYSTEM_CALL(NtLockFile);
    HOOK_SYSTEM_CALL(NtUnlockFile);
    HOOK_SYSTEM_CALL(NtQueryInformationFile);
    HOOK_SYSTEM_CALL(NtSetInformationFile);
    HOOK_SYSTEM_CALL(NtQueryVolumeInformationFile);
    HOOK_SYSTEM_CALL(NtQueryDirectoryFile);
    HOOK_SYSTEM_CALL(NtNotifyChangeDirectoryFile);
    HOOK_SYSTEM_CALL(NtQuerySecurityObject);
    HOOK_SYSTEM_CALL(NtSetSecurityObject);
    HOOK_SYSTEM_CALL(NtQueryEaFile);
    HOOK_SYSTEM_CALL(NtSetEaFile);
    HOOK_SYSTEM_CALL(NtFsControlFile);
    HOOK_SYSTEM_CALL(NtDeviceIoControlFile);
}
