// System calls that take the name of a file.

#include "redirect.h"
#include <string.h>

NTSTATUS NTAPI RtlMakeSelfRelativeSD(void *descriptor, void *relative, ULONG *length);

// The drive that a name is on, or 0. The id is that of the directory that the name is relative to.
static struct object root_of(const OBJECT_ATTRIBUTES *name)
{
    struct object root = { 0 };
    if (name && name->RootDirectory)
        find_file(name->RootDirectory, &root);
    else if (name && name->ObjectName)
        root.drive = drive_of(name->ObjectName->Buffer, name->ObjectName->Length);
    return root;
}

ULONG copy_descriptor(void *descriptor, void *target)
{
    ULONG length = descriptor ? GetSecurityDescriptorLength(descriptor) : 0;
    if (target && descriptor && RtlMakeSelfRelativeSD(descriptor, target, &length) < 0)
        not_simulated("the security descriptor is invalid.");
    return length;
}

SYSTEM_CALL(NtCreateFile, HANDLE *handle, ACCESS_MASK access, OBJECT_ATTRIBUTES *name, IO_STATUS_BLOCK *io,
    LARGE_INTEGER *allocation, ULONG attributes, ULONG share, ULONG disposition, ULONG options, void *eas,
    ULONG eas_length)
{
    struct object root = root_of(name);
    if (!root.drive)
        return real_NtCreateFile(
            handle, access, name, io, allocation, attributes, share, disposition, options, eas, eas_length);
    ULONG eas_at = name->ObjectName ? name->ObjectName->Length : 0, descriptor_at = eas_at + eas_length;
    ULONG length = descriptor_at + copy_descriptor(name->SecurityDescriptor, NULL);
    char *input = allocate(length + 1);
    if (eas_at > 0)
        memcpy(input, name->ObjectName->Buffer, eas_at);
    if (eas_length > 0)
        memcpy(input + eas_at, eas, eas_length);
    copy_descriptor(name->SecurityDescriptor, input + descriptor_at);

    struct object file = {
        .drive = root.drive, .is_overlapped = !(options & (FILE_SYNCHRONOUS_IO_ALERT | FILE_SYNCHRONOUS_IO_NONALERT)) };
    NTSTATUS status = submit(root, (struct completion){ .io = io }, (struct request){
        .call = CREATE, .input = input, .input_length = length, .output = &file.id, .output_length = sizeof(file.id),
        .arguments = {
            access, share, disposition, options, attributes, allocation ? allocation->QuadPart : 0, eas_at,
            eas_length } });
    free(input);
    *handle = NULL;
    if (file.id)
        add_handle(*handle = CreateEventW(NULL, TRUE, TRUE, NULL), file);
    return status;
}

SYSTEM_CALL(NtOpenFile, HANDLE *handle, ACCESS_MASK access, OBJECT_ATTRIBUTES *name, IO_STATUS_BLOCK *io, ULONG share,
    ULONG options)
{
    if (!root_of(name).drive)
        return real_NtOpenFile(handle, access, name, io, share, options);
    return hook_NtCreateFile(handle, access, name, io, NULL, 0, share, FILE_OPEN, options, NULL, 0);
}

SYSTEM_CALL(NtQueryFullAttributesFile, OBJECT_ATTRIBUTES *name, FILE_NETWORK_OPEN_INFORMATION *information)
{
    struct object root = root_of(name);
    if (!root.drive)
        return real_NtQueryFullAttributesFile(name, information);
    if (root.id)
        not_simulated("attributes cannot be queried by a name that is relative to a handle.");
    return forward(root.drive, (struct request){
        .call = QUERY_ATTRIBUTES, .input = name->ObjectName->Buffer, .input_length = name->ObjectName->Length,
        .output = information, .output_length = sizeof(*information) }).status;
}

SYSTEM_CALL(NtQueryAttributesFile, OBJECT_ATTRIBUTES *name, FILE_BASIC_INFORMATION *information)
{
    if (!root_of(name).drive)
        return real_NtQueryAttributesFile(name, information);
    FILE_NETWORK_OPEN_INFORMATION full;
    NTSTATUS status = hook_NtQueryFullAttributesFile(name, &full);
    if (status >= 0)
        *information = (FILE_BASIC_INFORMATION){
            full.CreationTime, full.LastAccessTime, full.LastWriteTime, full.ChangeTime, full.FileAttributes };
    return status;
}

void hook_names(void)
{
    HOOK_SYSTEM_CALL(NtCreateFile);
    HOOK_SYSTEM_CALL(NtOpenFile);
    HOOK_SYSTEM_CALL(NtQueryFullAttributesFile);
    HOOK_SYSTEM_CALL(NtQueryAttributesFile);
}
