// Functions of kernel32 that Wine implements differently from Windows, or not at all. On a simulated drive they behave
// as Microsoft documents; those that take only names run in the serving process (Win32Calls).

#include "redirect.h"
#include <string.h>

enum { FILE_ATTRIBUTE_BITS = 0x7FB7 };

// Classes of SetFileInformationByHandle that older headers lack.
enum { DISPOSITION_INFO_EX = 21, RENAME_INFO_EX = 22 };

// The names of a call, with a NUL after each.
struct names
{
    char drive;
    wchar_t *text;
    ULONG bytes;
};

static BOOL succeeds(DWORD error)
{
    if (error)
        SetLastError(error);
    return !error;
}

BOOL set_error(NTSTATUS status)
{
    return succeeds(RtlNtStatusToDosError(status));
}

char find_path(const wchar_t *name, UNICODE_STRING *path)
{
    if (!name || !RtlDosPathNameToNtPathName_U(name, path, NULL, NULL))
        return 0;
    char drive = drive_of(path->Buffer, path->Length);
    if (!drive)
        RtlFreeUnicodeString(path);
    return drive;
}

static void add_text(struct names *names, const wchar_t *text)
{
    size_t bytes = (wcslen(text) + 1) * sizeof(wchar_t);
    char *longer = allocate(names->bytes + bytes);
    if (names->text)
        memcpy(longer, names->text, names->bytes);
    memcpy(longer + names->bytes, text, bytes);
    free(names->text);
    names->text = (wchar_t *)longer;
    names->bytes += bytes;
}

// Adds a name as "\\?\X:\path". If it is not on the same simulated drive as the others, frees all and returns false.
static bool add_name(struct names *names, const wchar_t *name)
{
    UNICODE_STRING path;
    char drive = find_path(name, &path);
    if (drive)
    {
        path.Buffer[1] = '\\';
        add_text(names, path.Buffer);
        RtlFreeUnicodeString(&path);
    }

    bool is_same_drive = drive && (!names->drive || names->drive == drive);
    names->drive = drive;
    if (!is_same_drive)
        free(names->text);
    return is_same_drive;
}

static BOOL call(enum call call, struct names *names, LONGLONG argument)
{
    struct reply reply = forward(names->drive, (struct request){
        .call = call, .arguments = { argument }, .input = names->text,
        .input_length = names->bytes - sizeof(wchar_t) });
    free(names->text);
    return reply.status < 0 ? set_error(reply.status) : succeeds(reply.information);
}

static ULONG options_of(DWORD flags)
{
    static const ULONG pairs[][2] = {
        { FILE_FLAG_WRITE_THROUGH, FILE_WRITE_THROUGH }, { FILE_FLAG_NO_BUFFERING, FILE_NO_INTERMEDIATE_BUFFERING },
        { FILE_FLAG_RANDOM_ACCESS, FILE_RANDOM_ACCESS }, { FILE_FLAG_SEQUENTIAL_SCAN, FILE_SEQUENTIAL_ONLY },
        { FILE_FLAG_DELETE_ON_CLOSE, FILE_DELETE_ON_CLOSE }, { FILE_FLAG_OPEN_REPARSE_POINT, FILE_OPEN_REPARSE_POINT },
        { FILE_FLAG_OPEN_NO_RECALL, FILE_OPEN_NO_RECALL } };
    ULONG options = flags & FILE_FLAG_BACKUP_SEMANTICS ? FILE_OPEN_FOR_BACKUP_INTENT : FILE_NON_DIRECTORY_FILE;
    for (size_t i = 0; i < ARRAYSIZE(pairs); i++)
        options |= flags & pairs[i][0] ? pairs[i][1] : 0;
    return flags & FILE_FLAG_OVERLAPPED ? options : options | FILE_SYNCHRONOUS_IO_NONALERT;
}

// Wine ignores FILE_FLAG_OPEN_REPARSE_POINT and FILE_FLAG_OPEN_NO_RECALL.
FUNCTION(HANDLE, CreateFileW, const wchar_t *name, DWORD access, DWORD share, SECURITY_ATTRIBUTES *security,
    DWORD mode, DWORD flags, HANDLE template)
{
    static const ULONG dispositions[] = {
        [CREATE_NEW] = FILE_CREATE, [CREATE_ALWAYS] = FILE_OVERWRITE_IF, [OPEN_EXISTING] = FILE_OPEN,
        [OPEN_ALWAYS] = FILE_OPEN_IF, [TRUNCATE_EXISTING] = FILE_OVERWRITE };
    UNICODE_STRING path;
    if (mode < CREATE_NEW || mode > TRUNCATE_EXISTING || !find_path(name, &path))
        return real_CreateFileW(name, access, share, security, mode, flags, template);
    OBJECT_ATTRIBUTES object;
    InitializeObjectAttributes(
        &object, &path, OBJ_CASE_INSENSITIVE, NULL, security ? security->lpSecurityDescriptor : NULL);
    access |= SYNCHRONIZE | FILE_READ_ATTRIBUTES | (flags & FILE_FLAG_DELETE_ON_CLOSE ? DELETE : 0);
    HANDLE handle;
    IO_STATUS_BLOCK io;
    NTSTATUS status = NtCreateFile(&handle, access, &object, &io, NULL, flags & FILE_ATTRIBUTE_BITS, share,
        dispositions[mode], options_of(flags), NULL, 0);
    RtlFreeUnicodeString(&path);
    if (status < 0)
    {
        SetLastError(status == STATUS_OBJECT_NAME_COLLISION ? ERROR_FILE_EXISTS : RtlNtStatusToDosError(status));
        return INVALID_HANDLE_VALUE;
    }

    bool existed = (mode == CREATE_ALWAYS || mode == OPEN_ALWAYS) && io.Information != FILE_CREATED;
    SetLastError(existed ? ERROR_ALREADY_EXISTS : ERROR_SUCCESS);
    return handle;
}

FUNCTION(BOOL, DeleteFileW, const wchar_t *name)
{
    struct names names = { 0 };
    return add_name(&names, name) ? call(DELETE_FILE, &names, 0) : real_DeleteFileW(name);
}

FUNCTION(BOOL, RemoveDirectoryW, const wchar_t *name)
{
    struct names names = { 0 };
    return add_name(&names, name) ? call(REMOVE_DIRECTORY, &names, 0) : real_RemoveDirectoryW(name);
}

FUNCTION(BOOL, SetFileAttributesW, const wchar_t *name, DWORD attributes)
{
    struct names names = { 0 };
    if (!add_name(&names, name))
        return real_SetFileAttributesW(name, attributes);
    return call(SET_FILE_ATTRIBUTES, &names, attributes);
}

FUNCTION(BOOL, MoveFileExW, const wchar_t *name, const wchar_t *target, DWORD flags)
{
    struct names names = { 0 };
    if (!add_name(&names, name) || !add_name(&names, target))
        return real_MoveFileExW(name, target, flags);
    return call(MOVE_FILE, &names, flags & MOVEFILE_REPLACE_EXISTING);
}

FUNCTION(BOOL, CopyFileExW, const wchar_t *name, const wchar_t *target, void *progress, void *context, BOOL *cancel,
    DWORD flags)
{
    struct names names = { 0 };
    if (!add_name(&names, name) || !add_name(&names, target))
        return real_CopyFileExW(name, target, progress, context, cancel, flags);
    if (progress || (flags & ~COPY_FILE_FAIL_IF_EXISTS))
        not_simulated("CopyFileEx takes no progress routine and no flag but COPY_FILE_FAIL_IF_EXISTS.");
    return call(COPY_FILE, &names, flags);
}

FUNCTION(BOOL, ReplaceFileW, const wchar_t *name, const wchar_t *replacement, const wchar_t *backup, DWORD flags,
    void *exclude, void *reserved)
{
    struct names names = { 0 };
    if (!add_name(&names, name) || !add_name(&names, replacement) || (backup && !add_name(&names, backup)))
        return real_ReplaceFileW(name, replacement, backup, flags, exclude, reserved);
    return call(REPLACE_FILE, &names, 0);
}

FUNCTION(BOOL, CreateSymbolicLinkW, const wchar_t *name, const wchar_t *target, DWORD flags)
{
    struct names names = { 0 };
    if (!add_name(&names, name))
        return real_CreateSymbolicLinkW(name, target, flags);
    add_text(&names, target);
    return call(CREATE_SYMBOLIC_LINK, &names, flags & SYMBOLIC_LINK_FLAG_DIRECTORY);
}

// The new name is a Win32 path, unless it is relative to a handle or names a stream.
static NTSTATUS rename_file(HANDLE handle, const FILE_RENAME_INFO *given, ULONG kind)
{
    UNICODE_STRING path = { 0 };
    const wchar_t *name = given->FileName;
    if (!given->RootDirectory && name[0] != ':' && !RtlDosPathNameToNtPathName_U(name, &path, NULL, NULL))
        return STATUS_OBJECT_PATH_NOT_FOUND;
    ULONG bytes = path.Buffer ? path.Length : given->FileNameLength;
    FILE_RENAME_INFO *target = allocate(sizeof(*target) + bytes);
    *target = *given;
    target->FileNameLength = bytes;
    memcpy(target->FileName, path.Buffer ? path.Buffer : name, bytes);
    IO_STATUS_BLOCK io;
    NTSTATUS status = NtSetInformationFile(handle, &io, target, sizeof(*target) + bytes, kind);
    free(target);
    RtlFreeUnicodeString(&path);
    return status;
}

FUNCTION(BOOL, SetFileInformationByHandle, HANDLE handle, ULONG kind, void *buffer, DWORD length)
{
    struct object file;
    IO_STATUS_BLOCK io;
    switch (find_file(handle, &file) ? kind : ~0u)
    {
    case FileAllocationInfo:
        return set_error(NtSetInformationFile(handle, &io, buffer, length, FileAllocationInformation));
    case DISPOSITION_INFO_EX:
        return set_error(NtSetInformationFile(handle, &io, buffer, length, (ULONG)DISPOSITION_EX_CLASS));
    case FileRenameInfo:
        return set_error(rename_file(handle, buffer, FileRenameInformation));
    case RENAME_INFO_EX:
        return set_error(rename_file(handle, buffer, RENAME_EX_CLASS));
    default:
        return real_SetFileInformationByHandle(handle, kind, buffer, length);
    }
}

void hook_win32(void)
{
    HOOK_FUNCTION(CreateFileW);
    HOOK_FUNCTION(DeleteFileW);
    HOOK_FUNCTION(RemoveDirectoryW);
    HOOK_FUNCTION(SetFileAttributesW);
    HOOK_FUNCTION(MoveFileExW);
    HOOK_FUNCTION(CopyFileExW);
    HOOK_FUNCTION(ReplaceFileW);
    HOOK_FUNCTION(CreateSymbolicLinkW);
    HOOK_FUNCTION(SetFileInformationByHandle);
}
