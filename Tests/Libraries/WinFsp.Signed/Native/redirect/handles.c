// Handles of simulated drives. Each is a real handle of Wine, so that its value is unique: an event for a file, and
// anonymous memory for a section. Wine rejects a file call on an event, so a call without a hook cannot succeed.

#include "redirect.h"
#include <string.h>

// Indexed by handle value / 4.
enum { MAX_HANDLES = 1 << 16, NAME_BYTES = 1 << 16 };

static struct object objects[MAX_HANDLES];
static size_t end;
static SRWLOCK lock = SRWLOCK_INIT;

static size_t index_of(HANDLE handle)
{
    return (ULONG_PTR)handle / 4;
}

static bool is_same(struct object one, struct object other)
{
    return one.drive == other.drive && one.id == other.id;
}

void add_handle(HANDLE handle, struct object object)
{
    size_t index = index_of(handle);
    if (!handle || index >= MAX_HANDLES)
        not_simulated("the process has more than %d handles.", MAX_HANDLES);
    AcquireSRWLockExclusive(&lock);
    objects[index] = object;
    end = max(end, index + 1);
    ReleaseSRWLockExclusive(&lock);
}

bool find_handle(HANDLE handle, struct object *object)
{
    if (index_of(handle) >= MAX_HANDLES)
        return false;
    AcquireSRWLockShared(&lock);
    *object = objects[index_of(handle)];
    ReleaseSRWLockShared(&lock);
    return object->drive;
}

bool find_file(HANDLE handle, struct object *file)
{
    return find_handle(handle, file) && !file->section;
}

void update_object(struct object object)
{
    AcquireSRWLockExclusive(&lock);
    for (size_t i = 0; i < end; i++)
        if (is_same(objects[i], object))
            objects[i] = object;
    ReleaseSRWLockExclusive(&lock);
}

// The object is closed with its last handle.
static void remove_handle(HANDLE handle, struct object object)
{
    bool is_last = true;
    AcquireSRWLockExclusive(&lock);
    objects[index_of(handle)] = (struct object){ 0 };
    for (size_t i = 0; i < end && is_last; i++)
        is_last = !is_same(objects[i], object);
    ReleaseSRWLockExclusive(&lock);
    if (is_last && object.section)
        release_section(object.section);
    else if (is_last)
        forward(object.drive, (struct request){ .call = CLOSE, .id = object.id });
}

SYSTEM_CALL(NtClose, HANDLE handle)
{
    struct object object;
    if (find_handle(handle, &object))
        remove_handle(handle, object);
    return real_NtClose(handle);
}

SYSTEM_CALL(NtDuplicateObject, HANDLE from, HANDLE handle, HANDLE to, HANDLE *copy, ACCESS_MASK access,
    ULONG attributes, ULONG options)
{
    struct object object;
    if (!find_handle(handle, &object) || GetProcessId(from) != GetCurrentProcessId())
        return real_NtDuplicateObject(from, handle, to, copy, access, attributes, options);
    if (!copy || GetProcessId(to) != GetCurrentProcessId() || !(options & DUPLICATE_SAME_ACCESS))
        not_simulated("a handle can only be duplicated within its process and with the same access.");
    NTSTATUS status = real_NtDuplicateObject(from, handle, to, copy, 0, attributes, options & ~DUPLICATE_CLOSE_SOURCE);
    if (status >= 0)
        add_handle(*copy, object);
    if (options & DUPLICATE_CLOSE_SOURCE)
        hook_NtClose(handle);
    return status;
}

// Names a file as Wine does, "\??\X:\path", which is what its GetFinalPathNameByHandle expects.
SYSTEM_CALL(NtQueryObject, HANDLE handle, OBJECT_INFORMATION_CLASS kind, UNICODE_STRING *name, ULONG length,
    ULONG *needed)
{
    struct object file;
    if (kind != ObjectNameInformation || !find_file(handle, &file))
        return real_NtQueryObject(handle, kind, name, length, needed);
    const wchar_t device[] = { '\\', '?', '?', '\\', file.drive, ':' };
    FILE_NAME_INFO *path = allocate(NAME_BYTES);
    NTSTATUS status = forward(file.drive, (struct request){
        .call = QUERY_INFORMATION, .id = file.id, .arguments = { FileNameInformation },
        .output = path, .output_length = NAME_BYTES }).status;
    ULONG bytes = sizeof(device) + path->FileNameLength, total = sizeof(*name) + bytes + sizeof(wchar_t);
    if (needed)
        *needed = total;
    if (status >= 0 && length < total)
        status = length < sizeof(*name) ? STATUS_INFO_LENGTH_MISMATCH : STATUS_BUFFER_OVERFLOW;
    if (status >= 0)
    {
        *name = (UNICODE_STRING){ bytes, bytes + sizeof(wchar_t), (wchar_t *)(name + 1) };
        memcpy(name->Buffer, device, sizeof(device));
        memcpy(name->Buffer + ARRAYSIZE(device), path->FileName, path->FileNameLength + sizeof(wchar_t));
    }

    free(path);
    return status;
}

void hook_handles(void)
{
    HOOK_SYSTEM_CALL(NtClose);
    HOOK_SYSTEM_CALL(NtDuplicateObject);
    HOOK_SYSTEM_CALL(NtQueryObject);
}
