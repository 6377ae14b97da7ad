// Tests of "drive run" for the calls that "scoutfs selftest" does not make:  drive run run-tests.exe MODE DIRECTORY
//
//   abandon   exits while it has a delete-on-close file open and a changed view mapped
//   check     checks what "abandon" has left, then everything else
//   refuse    makes a call that is not simulated, which must terminate the process with exit code 99

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <wchar.h>
#include <windows.h>

#define CHECK(condition) ((condition) ? (void)0 : fail(__LINE__, #condition))

enum { TIMEOUT_MS = 60000, PORT_KEY = 7 };

static void fail(int line, const char *condition)
{
    fprintf(stderr, "run-tests.c:%d: %s is false; the last error is %lu\n", line, condition, GetLastError());
    exit(1);
}

static HANDLE open_file(const wchar_t *name, DWORD flags)
{
    HANDLE file = CreateFileW(
        name, GENERIC_READ | GENERIC_WRITE, FILE_SHARE_READ | FILE_SHARE_WRITE, NULL, OPEN_ALWAYS, flags, NULL);
    CHECK(file != INVALID_HANDLE_VALUE);
    return file;
}

static void put(const wchar_t *name, const char *text)
{
    DWORD done;
    HANDLE file = open_file(name, 0);
    CHECK(WriteFile(file, text, strlen(text), &done, NULL) && CloseHandle(file));
}

static BOOL holds(const wchar_t *name, const char *text)
{
    char found[16] = "";
    DWORD done;
    HANDLE file = open_file(name, 0);
    CHECK(ReadFile(file, found, sizeof(found) - 1, &done, NULL) && CloseHandle(file));
    return strcmp(found, text) == 0;
}

static void abandon(void)
{
    put(L"mapped", "old");
    HANDLE section = CreateFileMappingW(open_file(L"mapped", 0), NULL, PAGE_READWRITE, 0, 0, NULL);
    char *view = MapViewOfFile(section, FILE_MAP_WRITE, 0, 0, 0);
    CHECK(view);
    memcpy(view, "new", 3);
    open_file(L"temporary", FILE_FLAG_DELETE_ON_CLOSE);
}

static void check_abandoned(void)
{
    for (int waited = 0; GetFileAttributesW(L"temporary") != INVALID_FILE_ATTRIBUTES; waited += 10, Sleep(10))
        CHECK(waited < TIMEOUT_MS);
    CHECK(holds(L"mapped", "new"));
}

static void check_duplicates(void)
{
    DWORD done;
    wchar_t path[MAX_PATH], expected[MAX_PATH] = L"\\\\?\\";
    HANDLE file = open_file(L"twice", 0), copy, process = GetCurrentProcess();
    CHECK(DuplicateHandle(process, file, process, &copy, 0, FALSE, DUPLICATE_SAME_ACCESS));
    CHECK(WriteFile(file, "a", 1, &done, NULL) && CloseHandle(file) && WriteFile(copy, "b", 1, &done, NULL));
    CHECK(GetFinalPathNameByHandleW(copy, path, MAX_PATH, 0) && GetFullPathNameW(L"twice", 200, expected + 4, NULL));
    CHECK(wcscmp(path, expected) == 0);
    CHECK(!DeleteFileW(L"twice") && GetLastError() == ERROR_SHARING_VIOLATION);
    CHECK(CloseHandle(copy) && holds(L"twice", "ab") && DeleteFileW(L"twice"));
}

static void check_completion_port(void)
{
    DWORD done;
    ULONG_PTR key;
    OVERLAPPED request = { 0 }, *completed;
    HANDLE file = open_file(L"overlapped", FILE_FLAG_OVERLAPPED);
    HANDLE port = CreateIoCompletionPort(file, NULL, PORT_KEY, 0);
    CHECK(WriteFile(file, "abc", 3, NULL, &request) || GetLastError() == ERROR_IO_PENDING);
    CHECK(GetQueuedCompletionStatus(port, &done, &key, &completed, TIMEOUT_MS));
    CHECK(done == 3 && key == PORT_KEY && completed == &request && CloseHandle(file));
}

static DWORD WINAPI lock_first_byte(void *file)
{
    OVERLAPPED start = { 0 };
    CHECK(LockFileEx(file, LOCKFILE_EXCLUSIVE_LOCK, 0, 1, 0, &start));
    return 0;
}

static void check_blocking_lock(void)
{
    HANDLE holder = open_file(L"locked", 0);
    lock_first_byte(holder);
    HANDLE waiter = CreateThread(NULL, 0, lock_first_byte, open_file(L"locked", 0), 0, NULL);
    CHECK(WaitForSingleObject(waiter, 100) == WAIT_TIMEOUT);
    CHECK(CloseHandle(holder) && WaitForSingleObject(waiter, TIMEOUT_MS) == WAIT_OBJECT_0);
}

static void check_win32_functions(void)
{
    put(L"file", "old");
    put(L"file:stream", "kept");
    put(L"next", "new");
    CHECK(ReplaceFileW(L"file", L"next", L"backup", 0, NULL, NULL));
    CHECK(holds(L"file", "new") && holds(L"file:stream", "kept") && holds(L"backup", "old"));
    CHECK(CopyFileExW(L"file", L"copy", NULL, NULL, NULL, 0) && MoveFileW(L"copy", L"moved"));

    WIN32_FIND_STREAM_DATA stream;
    HANDLE search = FindFirstStreamW(L"moved", FindStreamInfoStandard, &stream, 0);
    CHECK(search != INVALID_HANDLE_VALUE && wcscmp(stream.cStreamName, L"::$DATA") == 0);
    CHECK(FindNextStreamW(search, &stream) && wcscmp(stream.cStreamName, L":stream:$DATA") == 0);
    CHECK(!FindNextStreamW(search, &stream) && GetLastError() == ERROR_HANDLE_EOF && FindClose(search));

    CHECK(CreateSymbolicLinkW(L"link", L"file", 0) && holds(L"link", "new"));
    CHECK(DeleteFileW(L"link") && holds(L"file", "new"));
}

int wmain(int count, wchar_t **arguments)
{
    CHECK(count == 3 && SetCurrentDirectoryW(arguments[2]));
    if (wcscmp(arguments[1], L"abandon") == 0)
    {
        abandon();
    }
    else if (wcscmp(arguments[1], L"refuse") == 0)
    {
        CreateFileMappingW(open_file(L"mapped", 0), NULL, PAGE_READONLY | SEC_IMAGE, 0, 0, NULL);
    }
    else
    {
        check_abandoned();
        check_duplicates();
        check_completion_port();
        check_blocking_lock();
        check_win32_functions();
    }

    return 0;
}
