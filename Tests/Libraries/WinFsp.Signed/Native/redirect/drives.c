// The simulated drives and the pipes to the processes that serve them (DriveServer.cs). Each concurrent call uses a
// connection of its own. Connections stay open, since the server closes the files of a process with its last one.

#include "redirect.h"
#include <stddef.h>
#include <stdio.h>
#include <string.h>

enum { LETTERS = 26, FIRST_READ_BYTES = 4096, BUSY_TIMEOUT_MS = 30000 };

struct connection
{
    HANDLE pipe;
    struct connection *next;
};

static struct drive
{
    // Once a connection has broken, the ids of open files mean nothing to a new server.
    bool exists, is_lost;
    struct connection *idle;
} drives[LETTERS];

static SRWLOCK idle_lock = SRWLOCK_INIT;

// The first message on each connection, as DriveConnection.cs reads it.
static struct
{
    DWORD process_id, length;
    wchar_t arguments[512];
} greeting;

static void add_argument(const wchar_t *text)
{
    wcscpy(greeting.arguments + greeting.length / sizeof(wchar_t), text);
    greeting.length += (wcslen(text) + 1) * sizeof(wchar_t);
}

// TOKEN_USER and TOKEN_PRIMARY_GROUP both start with the address of the SID.
static void add_sid(TOKEN_INFORMATION_CLASS kind)
{
    PSID information[32];
    DWORD length;
    UNICODE_STRING text;
    if (!GetTokenInformation((HANDLE)-4, kind, information, sizeof(information), &length) ||
        RtlConvertSidToUnicodeString(&text, information[0], TRUE) < 0)
        not_simulated("cannot read the token of the process: error %lu.", GetLastError());
    add_argument(text.Buffer);
    RtlFreeUnicodeString(&text);
}

void find_drives(void)
{
    greeting.process_id = GetCurrentProcessId();
    add_argument(L"--forward-calls");
    add_sid(TokenUser);
    add_sid(TokenPrimaryGroup);
    for (int i = 0; i < LETTERS; i++)
    {
        char name[64];
        sprintf(name, "Global\\simulated-winfsp-%c", 'A' + i);
        HANDLE mutex = OpenMutexA(SYNCHRONIZE, FALSE, name);
        drives[i].exists = mutex && CloseHandle(mutex);
    }
}

char drive_of(const wchar_t *path, size_t bytes)
{
    if (bytes < 6 * sizeof(wchar_t) || wcsncmp(path, L"\\??\\", 4) != 0 || path[5] != ':')
        return 0;
    unsigned index = (path[4] & ~0x20) - 'A';
    return index < LETTERS && drives[index].exists ? 'A' + index : 0;
}

static bool send_bytes(HANDLE pipe, const char *bytes, DWORD length)
{
    for (DWORD done; length > 0; bytes += done, length -= done)
        if (!WriteFile(pipe, bytes, length, &done, NULL))
            return false;
    return true;
}

static bool receive_bytes(HANDLE pipe, char *bytes, DWORD length)
{
    for (DWORD done; length > 0; bytes += done, length -= done)
        if (!ReadFile(pipe, bytes, length, &done, NULL) || done == 0)
            return false;
    return true;
}

static struct connection *connect_to(char letter)
{
    char name[64];
    sprintf(name, "\\\\.\\pipe\\simulated-winfsp-%c", letter);
    HANDLE pipe;
    do
        pipe = CreateFileA(name, GENERIC_READ | GENERIC_WRITE, 0, NULL, OPEN_EXISTING, 0, NULL);
    while (pipe == INVALID_HANDLE_VALUE && GetLastError() != ERROR_FILE_NOT_FOUND &&
        WaitNamedPipeA(name, BUSY_TIMEOUT_MS));
    if (pipe == INVALID_HANDLE_VALUE || !send_bytes(pipe, (char *)&greeting, 2 * sizeof(DWORD) + greeting.length))
        return NULL;
    struct connection *connection = allocate(sizeof(*connection));
    connection->pipe = pipe;
    return connection;
}

// Each read or write of a pipe is a round trip to the Wine server, so a small call makes one of each.
static bool exchange(HANDLE pipe, const struct request *request, struct reply *reply)
{
    const size_t header = offsetof(struct request, input);
    char *message = allocate(header + request->input_length);
    memcpy(message, request, header);
    if (request->input_length > 0)
        memcpy(message + header, request->input, request->input_length);
    bool is_sent = send_bytes(pipe, message, header + request->input_length);
    free(message);

    char first[FIRST_READ_BYTES];
    DWORD got;
    if (!is_sent || !ReadFile(pipe, first, sizeof(first), &got, NULL) || got < sizeof(*reply))
        return false;
    memcpy(reply, first, sizeof(*reply));
    got -= sizeof(*reply);
    if (reply->status == STATUS_NOT_SIMULATED)
        not_simulated("%.*s", (int)got, first + sizeof(*reply));
    if (reply->output_length > request->output_length)
        not_simulated("the reply to call %d is longer than the caller's buffer.", request->call);
    if (got > 0)
        memcpy(request->output, first + sizeof(*reply), got);
    return receive_bytes(pipe, (char *)request->output + got, reply->output_length - got);
}

struct reply forward(char letter, struct request request)
{
    DWORD last_error = GetLastError();
    struct drive *drive = &drives[letter - 'A'];
    AcquireSRWLockExclusive(&idle_lock);
    struct connection *connection = drive->idle;
    if (connection)
        drive->idle = connection->next;
    ReleaseSRWLockExclusive(&idle_lock);
    if (!connection && !drive->is_lost)
        connection = connect_to(letter);

    struct reply reply;
    if (connection && exchange(connection->pipe, &request, &reply))
    {
        AcquireSRWLockExclusive(&idle_lock);
        connection->next = drive->idle;
        drive->idle = connection;
        ReleaseSRWLockExclusive(&idle_lock);
    }
    else
    {
        drive->is_lost = true;
        reply = (struct reply){ .status = STATUS_VOLUME_DISMOUNTED };
    }

    SetLastError(last_error);
    return reply;
}
