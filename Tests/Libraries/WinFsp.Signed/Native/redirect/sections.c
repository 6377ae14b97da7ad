// Mapped files. A section is anonymous memory that is filled from the file when the section is created. Pages that the
// program has changed are found by comparison with a second copy. They are written back before every read, write and
// flush of the process, and when a view is unmapped.

#include "redirect.h"
#include <string.h>

enum { PAGE_BYTES = 4096, TRANSFER_BYTES = 1 << 20 };

struct section
{
    char drive;
    ULONG view_id;
    LONGLONG file_index, size;
    // The memory that the program's views show, and its contents as the file has them.
    char *memory, *clean;
    // One for all handles, and one for each view.
    int references;
    struct section *next;
};

struct view
{
    char *start;
    SIZE_T size;
    struct section *section;
    struct view *next;
};

static struct section *sections;
static struct view *views;
static CRITICAL_SECTION lock;

static LONGLONG query_number(struct object file, FILE_INFORMATION_CLASS kind)
{
    LONGLONG number = -1;
    forward(file.drive, (struct request){
        .call = QUERY_INFORMATION, .id = file.id, .arguments = { kind }, .output = &number, .output_length = 8 });
    return number;
}

static NTSTATUS write_back(struct section *section)
{
    NTSTATUS status = STATUS_SUCCESS;
    bool has_changed = false;
    for (LONGLONG at = 0; at < section->size && status >= 0; at += PAGE_BYTES)
    {
        ULONG length = min(PAGE_BYTES, section->size - at);
        if (memcmp(section->clean + at, section->memory + at, length) == 0)
            continue;
        has_changed = true;
        status = forward(section->drive, (struct request){
            .call = WRITE_VIEW, .id = section->view_id, .arguments = { at },
            .input = memcpy(section->clean + at, section->memory + at, length), .input_length = length }).status;
    }

    if (status < 0 || !has_changed)
        return status;
    return forward(section->drive, (struct request){ .call = FLUSH_VIEW, .id = section->view_id }).status;
}

NTSTATUS write_back_sections(void)
{
    NTSTATUS status = STATUS_SUCCESS;
    EnterCriticalSection(&lock);
    for (struct section *section = sections; section && status >= 0; section = section->next)
        status = write_back(section);
    LeaveCriticalSection(&lock);
    return status;
}

static struct section *section_of(struct object file)
{
    LONGLONG index = sections ? query_number(file, FileInternalInformation) : -1;
    struct section *section = sections;
    while (section && (section->drive != file.drive || section->file_index != index))
        section = section->next;
    return section;
}

void update_sections(struct object file, LONGLONG offset, const void *data, ULONG length)
{
    EnterCriticalSection(&lock);
    struct section *section = section_of(file);
    if (section && offset < 0)
        offset = query_number(file, FilePositionInformation) - length;
    if (section && offset >= 0 && offset < section->size)
    {
        length = min(length, section->size - offset);
        memcpy(section->memory + offset, data, length);
        memcpy(section->clean + offset, data, length);
    }

    LeaveCriticalSection(&lock);
}

void release_section(struct section *section)
{
    EnterCriticalSection(&lock);
    write_back(section);
    bool is_last = --section->references == 0;
    struct section **link = &sections;
    while (*link != section)
        link = &(*link)->next;
    if (is_last)
        *link = section->next;
    LeaveCriticalSection(&lock);
    if (!is_last)
        return;
    forward(section->drive, (struct request){ .call = UNMAP, .id = section->view_id });
    UnmapViewOfFile(section->memory);
    free(section->clean);
    free(section);
}

// Checks the access of the handle, and extends the file if the section is larger.
static NTSTATUS prepare_file(HANDLE handle, ULONG protection, LONGLONG *size)
{
    bool writes = protection & (PAGE_READWRITE | PAGE_EXECUTE_READWRITE);
    IO_STATUS_BLOCK io;
    ACCESS_MASK access;
    FILE_STANDARD_INFORMATION standard;
    NTSTATUS status = NtQueryInformationFile(handle, &io, &access, sizeof(access), FileAccessInformation);
    if (status >= 0)
        status = NtQueryInformationFile(handle, &io, &standard, sizeof(standard), FileStandardInformation);
    if (status < 0)
        return status;
    if (writes && !(access & FILE_WRITE_DATA))
        return STATUS_ACCESS_DENIED;
    if (*size == 0)
        *size = standard.EndOfFile.QuadPart;
    if (*size <= standard.EndOfFile.QuadPart)
        return *size == 0 ? STATUS_MAPPED_FILE_SIZE_ZERO : STATUS_SUCCESS;
    if (!writes)
        return STATUS_SECTION_TOO_BIG;
    return NtSetInformationFile(handle, &io, size, sizeof(*size), FileEndOfFileInformation);
}

static void fill(struct section *section)
{
    for (LONGLONG at = 0; at < section->size; at += TRANSFER_BYTES)
    {
        NTSTATUS status = forward(section->drive, (struct request){
            .call = READ_VIEW, .id = section->view_id, .arguments = { at },
            .output = section->clean + at, .output_length = min(TRANSFER_BYTES, section->size - at) }).status;
        if (status < 0)
            not_simulated("reading a mapped file failed with status %08lx: an in-page error on Windows.", status);
    }

    memcpy(section->memory, section->clean, section->size);
}

SYSTEM_CALL(NtCreateSection, HANDLE *result, ACCESS_MASK access, OBJECT_ATTRIBUTES *name, LARGE_INTEGER *wanted_size,
    ULONG protection, ULONG flags, HANDLE handle)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtCreateSection(result, access, name, wanted_size, protection, flags, handle);
    if (flags & SEC_IMAGE)
        not_simulated("programs and DLLs cannot be loaded from a simulated drive.");
    LARGE_INTEGER size = { .QuadPart = wanted_size ? wanted_size->QuadPart : 0 };
    NTSTATUS status = prepare_file(handle, protection, &size.QuadPart);
    if (status < 0)
        return status;

    struct section *section = allocate(sizeof(*section));
    *section = (struct section){ file.drive, 0, query_number(file, FileInternalInformation), size.QuadPart,
        .references = 1 };
    status = forward(file.drive, (struct request){
        .call = MAP, .id = file.id, .output = &section->view_id, .output_length = sizeof(ULONG) }).status;
    if (status < 0)
    {
        free(section);
        return status;
    }

    // The program's handle has only the access that it asked for.
    HANDLE memory, process = GetCurrentProcess();
    if (real_NtCreateSection(&memory, SECTION_ALL_ACCESS, NULL, &size, PAGE_EXECUTE_READWRITE, SEC_COMMIT, NULL) < 0 ||
        !(section->memory = MapViewOfFile(memory, FILE_MAP_WRITE, 0, 0, 0)) ||
        !DuplicateHandle(process, memory, process, result, access, FALSE, DUPLICATE_CLOSE_SOURCE))
        not_simulated("no memory for a mapped file of %I64d bytes.", size.QuadPart);
    section->clean = allocate(size.QuadPart);
    EnterCriticalSection(&lock);
    if (section_of(file))
        not_simulated("a file can have only one section at a time.");
    fill(section);
    section->next = sections;
    sections = section;
    LeaveCriticalSection(&lock);
    add_handle(*result, (struct object){ .drive = file.drive, .id = section->view_id, .section = section });
    return STATUS_SUCCESS;
}

SYSTEM_CALL(NtMapViewOfSection, HANDLE handle, HANDLE process, void **start, ULONG_PTR zero_bits, SIZE_T commit,
    LARGE_INTEGER *offset, SIZE_T *size, ULONG inherit, ULONG type, ULONG protection)
{
    NTSTATUS status =
        real_NtMapViewOfSection(handle, process, start, zero_bits, commit, offset, size, inherit, type, protection);
    struct object object;
    if (status < 0 || !find_handle(handle, &object))
        return status;
    struct view *view = allocate(sizeof(*view));
    EnterCriticalSection(&lock);
    *view = (struct view){ *start, *size, object.section, views };
    views = view;
    object.section->references++;
    LeaveCriticalSection(&lock);
    return status;
}

// The link to the view that contains an address; it holds null if there is no such view.
static struct view **find_view(const char *address)
{
    struct view **link = &views;
    while (*link && (address < (*link)->start || address >= (*link)->start + (*link)->size))
        link = &(*link)->next;
    return link;
}

SYSTEM_CALL(NtUnmapViewOfSection, HANDLE process, void *address)
{
    EnterCriticalSection(&lock);
    struct view **link = find_view(address), *view = *link;
    if (view)
        *link = view->next;
    LeaveCriticalSection(&lock);
    if (view)
        release_section(view->section);
    free(view);
    return real_NtUnmapViewOfSection(process, address);
}

SYSTEM_CALL(NtFlushVirtualMemory, HANDLE process, void **address, SIZE_T *size, IO_STATUS_BLOCK *io)
{
    EnterCriticalSection(&lock);
    struct view *view = *find_view(*address);
    NTSTATUS status = view ? write_back(view->section) : real_NtFlushVirtualMemory(process, address, size, io);
    LeaveCriticalSection(&lock);
    return status;
}

// Windows writes the changed pages of a process that exits with views mapped. ExitProcess makes this call with a null
// handle first, while the other threads still run.
SYSTEM_CALL(NtTerminateProcess, HANDLE process, NTSTATUS code)
{
    if (!process)
        write_back_sections();
    return real_NtTerminateProcess(process, code);
}

void hook_sections(void)
{
    InitializeCriticalSection(&lock);
    HOOK_SYSTEM_CALL(NtCreateSection);
    HOOK_SYSTEM_CALL(NtMapViewOfSection);
    HOOK_SYSTEM_CALL(NtUnmapViewOfSection);
    HOOK_SYSTEM_CALL(NtFlushVirtualMemory);
    HOOK_SYSTEM_CALL(NtTerminateProcess);
}
