// drive.exe: uses a volume that a program has mounted with the simulated WinFsp.
//
//   drive X: write \dir\a.txt < file
//   drive run PROGRAM [ARGUMENTS]          (run.c)
//
// Commands are understood by that program, which also says when it wants input (DriveConnection.cs, DriveCommands.cs).

#include "drive.h"
#include <stdio.h>
#include <stdlib.h>
#include <wchar.h>

enum { WANTS_INPUT = -1, ENDED = -2, BUFFER_BYTES = 1 << 20 };

static char buffer[BUFFER_BYTES];

void fail(int code, const wchar_t *subject, const wchar_t *text)
{
    fwprintf(stderr, L"drive: %ls %ls\n", subject, text);
    exit(code);
}

static void send_bytes(HANDLE pipe, const void *bytes, DWORD length)
{
    DWORD written;
    for (const char *at = bytes; length > 0; at += written, length -= written)
        if (!WriteFile(pipe, at, length, &written, NULL))
            fail(FAILED, L"the program that mounted it", L"has ended or unmounted it.");
}

static void receive_bytes(HANDLE pipe, void *bytes, DWORD length)
{
    DWORD got;
    for (char *at = bytes; length > 0; at += got, length -= got)
        if (!ReadFile(pipe, at, length, &got, NULL) || got == 0)
            fail(FAILED, L"the program that mounted it", L"has ended or unmounted it.");
}

// The pipe of a drive or directory, named as DriveServer names it.
static HANDLE connect_to(const wchar_t *device)
{
    wchar_t name[512] = L"\\\\.\\pipe\\simulated-winfsp-";
    size_t length = wcslen(name), end = wcslen(device);
    while (end > 0 && device[end - 1] == ':')
        end--;
    for (size_t i = 0; i < end && length < 500; i++)
    {
        wchar_t unit = device[i];
        int is_plain = (unit >= 'a' && unit <= 'z') || (unit >= 'A' && unit <= 'Z') || (unit >= '0' && unit <= '9');
        name[length++] = is_plain ? unit : '-';
    }

    name[length] = 0;
    while (1)
    {
        HANDLE pipe = CreateFileW(name, GENERIC_READ | GENERIC_WRITE, 0, NULL, OPEN_EXISTING, 0, NULL);
        if (pipe != INVALID_HANDLE_VALUE)
            return pipe;
        if (GetLastError() != ERROR_PIPE_BUSY || !WaitNamedPipeW(name, 30000))
            fail(NOT_MOUNTED, device, L"is not mounted with the simulated WinFsp.");
    }
}

static void send_command(HANDLE pipe, int count, wchar_t **arguments)
{
    DWORD head[2] = { GetCurrentProcessId(), 0 };
    for (int i = 0; i < count; i++)
        head[1] += (wcslen(arguments[i]) + 1) * sizeof(wchar_t);
    send_bytes(pipe, head, sizeof(head));
    for (int i = 0; i < count; i++)
        send_bytes(pipe, arguments[i], (wcslen(arguments[i]) + 1) * sizeof(wchar_t));
}

static void send_input(HANDLE pipe)
{
    DWORD length = 0;
    if (!ReadFile(GetStdHandle(STD_INPUT_HANDLE), buffer, BUFFER_BYTES, &length, NULL))
        length = 0;
    send_bytes(pipe, &length, sizeof(length));
    send_bytes(pipe, buffer, length);
}

static void print(HANDLE pipe, int length)
{
    HANDLE output = GetStdHandle(STD_OUTPUT_HANDLE);
    while (length > 0)
    {
        int part = length < BUFFER_BYTES ? length : BUFFER_BYTES;
        receive_bytes(pipe, buffer, part);
        DWORD written;
        for (int at = 0; at < part; at += written)
            if (!WriteFile(output, buffer + at, part - at, &written, NULL))
                fail(FAILED, L"the output", L"cannot be written.");
        length -= part;
    }
}

static int end(HANDLE pipe, const wchar_t *subject)
{
    DWORD error;
    receive_bytes(pipe, &error, sizeof(error));
    if (error == 0)
        return 0;
    wchar_t text[512], line[600];
    if (!FormatMessageW(FORMAT_MESSAGE_FROM_SYSTEM | FORMAT_MESSAGE_IGNORE_INSERTS, NULL, error, 0, text, 512, NULL))
        wcscpy(text, L"unknown");
    text[wcscspn(text, L"\r\n")] = 0;
    swprintf(line, 600, L"failed with error %lu: %ls", error, text);
    fail(FAILED, subject, line);
    return FAILED;
}

int wmain(int count, wchar_t **arguments)
{
    if (count < 3)
        fail(FAILED, L"usage:", L"drive X: COMMAND [NAME...], drive X: help, or drive run PROGRAM [ARGUMENTS]");
    if (wcscmp(arguments[1], L"run") == 0)
        return run(arguments[2]);
    HANDLE pipe = connect_to(arguments[1]);
    send_command(pipe, count - 2, arguments + 2);
    while (1)
    {
        int order;
        receive_bytes(pipe, &order, sizeof(order));
        if (order == ENDED)
            return end(pipe, arguments[count > 3 ? 3 : 2]);
        if (order == WANTS_INPUT)
            send_input(pipe);
        else
            print(pipe, order);
    }
}
