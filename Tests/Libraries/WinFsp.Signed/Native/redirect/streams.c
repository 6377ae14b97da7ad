// Enumeration of alternate data streams, which Wine's kernel32 lacks.

#include "redirect.h"
#include <string.h>

enum { LIST_BYTES = 1 << 20 };

// A search handle is the address of this. Wine's own search handles start with a magic number, too.
struct search
{
    const void *magic;
    const FILE_STREAM_INFO *next;
    char list[LIST_BYTES];
};

static const char search_magic;

static struct search *search_of(HANDLE handle)
{
    struct search *search = handle;
    return handle && handle != INVALID_HANDLE_VALUE && search->magic == &search_magic ? search : NULL;
}

FUNCTION(BOOL, GetFileInformationByHandleEx, HANDLE handle, FILE_INFO_BY_HANDLE_CLASS kind, void *buffer, DWORD length)
{
    struct object file;
    if (kind != FileStreamInfo || !find_file(handle, &file))
        return real_GetFileInformationByHandleEx(handle, kind, buffer, length);
    IO_STATUS_BLOCK io;
    NTSTATUS status = NtQueryInformationFile(handle, &io, buffer, length, FileStreamInformation);
    return set_error(status >= 0 && io.Information == 0 ? STATUS_END_OF_FILE : status);
}

FUNCTION(BOOL, FindNextStreamW, HANDLE handle, WIN32_FIND_STREAM_DATA *found)
{
    struct search *search = search_of(handle);
    if (!search)
        return real_FindNextStreamW(handle, found);
    const FILE_STREAM_INFO *stream = search->next;
    if (!stream)
        return set_error(STATUS_END_OF_FILE);
    *found = (WIN32_FIND_STREAM_DATA){ .StreamSize = stream->StreamSize };
    memcpy(found->cStreamName, stream->StreamName,
        min(stream->StreamNameLength, sizeof(found->cStreamName) - sizeof(wchar_t)));
    search->next = stream->NextEntryOffset ? (const void *)((const char *)stream + stream->NextEntryOffset) : NULL;
    return TRUE;
}

FUNCTION(HANDLE, FindFirstStreamW, const wchar_t *name, STREAM_INFO_LEVELS level, void *found, DWORD flags)
{
    UNICODE_STRING path;
    if (!find_path(name, &path))
        return real_FindFirstStreamW(name, level, found, flags);
    RtlFreeUnicodeString(&path);
    HANDLE file = CreateFileW(name, 0, FILE_SHARE_VALID_FLAGS, NULL, OPEN_EXISTING, FILE_FLAG_BACKUP_SEMANTICS, NULL);
    if (file == INVALID_HANDLE_VALUE)
        return file;
    struct search *search = allocate(sizeof(*search));
    search->magic = &search_magic;
    search->next = (const void *)search->list;
    BOOL has_streams = hook_GetFileInformationByHandleEx(file, FileStreamInfo, search->list, LIST_BYTES);
    CloseHandle(file);
    if (has_streams && hook_FindNextStreamW(search, found))
        return search;
    free(search);
    return INVALID_HANDLE_VALUE;
}

FUNCTION(BOOL, FindClose, HANDLE handle)
{
    struct search *search = search_of(handle);
    if (!search)
        return real_FindClose(handle);
    search->magic = NULL;
    free(search);
    return TRUE;
}

void hook_streams(void)
{
    HOOK_FUNCTION(GetFileInformationByHandleEx);
    HOOK_FUNCTION(FindFirstStreamW);
    HOOK_FUNCTION(FindNextStreamW);
    HOOK_FUNCTION(FindClose);
}
