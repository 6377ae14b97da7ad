// drive-redirect.dll: makes the drives of the simulated WinFsp visible to the process that loads it. It intercepts the
// file calls of Wine's ntdll and forwards those for such a drive to the process that serves it (Installed/Forwarding).

#pragma once

#define WIN32_NO_STATUS
#include <windows.h>
#undef WIN32_NO_STATUS
#include <ntstatus.h>
#include <stdbool.h>
#include <stdlib.h>
#include <wchar.h>
#include <winternl.h>

// Never reaches the program: the process prints the reason and terminates.
#define STATUS_NOT_SIMULATED ((NTSTATUS)0xE0000001)

// Information classes that winternl.h lacks.
enum { IO_COMPLETION_NOTIFICATION_CLASS = 41, DISPOSITION_EX_CLASS = 64, RENAME_EX_CLASS = 65 };

// patch.c

// Defines hook_NAME, which replaces a system call of ntdll, and real_NAME, which is Wine's.
#define SYSTEM_CALL(name, ...) static NTSTATUS (*real_##name)(__VA_ARGS__); static NTSTATUS hook_##name(__VA_ARGS__)
#define HOOK_SYSTEM_CALL(name) patch_system_call(#name, hook_##name, (void **)&real_##name)

// The same for a function of kernel32.
#define FUNCTION(type, name, ...) static type (*real_##name)(__VA_ARGS__); static type hook_##name(__VA_ARGS__)
#define HOOK_FUNCTION(name) patch_function(#name, hook_##name, (void **)&real_##name)

void patch_system_call(const char *name, void *hook, void **real);
void patch_function(const char *name, void *hook, void **real);
_Noreturn void not_simulated(const char *format, ...);
void *allocate(size_t bytes);

// drives.c

// The order is that of ForwardedCall.cs.
enum call
{
    CREATE, QUERY_ATTRIBUTES,
    CLOSE, READ, WRITE, FLUSH, LOCK, UNLOCK, QUERY_INFORMATION, SET_INFORMATION, QUERY_VOLUME, QUERY_DIRECTORY,
    NOTIFY_CHANGE, QUERY_SECURITY, SET_SECURITY, QUERY_EA, SET_EA, FS_CONTROL, DEVICE_CONTROL, MAP,
    READ_VIEW, WRITE_VIEW, FLUSH_VIEW, UNMAP,
    DELETE_FILE, REMOVE_DIRECTORY, SET_FILE_ATTRIBUTES, MOVE_FILE, COPY_FILE, REPLACE_FILE, CREATE_SYMBOLIC_LINK,
};

// The fields before input go over the pipe, followed by the input itself.
struct request
{
    enum call call;
    ULONG id, output_length, input_length;
    LONGLONG arguments[8];
    const void *input;
    void *output;
};

// Followed on the pipe by the output.
struct reply
{
    NTSTATUS status;
    ULONG output_length;
    ULONG_PTR information;
};

void find_drives(void);
// The letter of the simulated drive that an NT path is on, or 0.
char drive_of(const wchar_t *path, size_t bytes);
struct reply forward(char drive, struct request request);

// handles.c

// What a handle of a simulated drive refers to: a file, or a section of one.
struct object
{
    char drive;
    // The number by which the serving process knows the file or view.
    ULONG id;
    struct section *section;
    bool is_overlapped;
    HANDLE port;
    ULONG_PTR key;
    ULONG notification_modes;
};

void hook_handles(void);
void add_handle(HANDLE handle, struct object object);
bool find_handle(HANDLE handle, struct object *object);
bool find_file(HANDLE handle, struct object *file);
// Stores a changed object for all of its handles.
void update_object(struct object object);

// completion.c

// How the caller wants to be notified of the result.
struct completion
{
    IO_STATUS_BLOCK *io;
    HANDLE event;
    PIO_APC_ROUTINE apc;
    void *context;
};

void hook_completion(void);
// The waiter is the calling thread if the request was pending, and 0 otherwise.
NTSTATUS complete(struct object file, struct completion completion, struct reply reply, DWORD waiter_id);
// Forwards a request for a file and completes it.
NTSTATUS submit(struct object file, struct completion completion, struct request request);

// sections.c

void hook_sections(void);
void release_section(struct section *section);
// Writes the pages that the program has changed in mapped views to their files.
NTSTATUS write_back_sections(void);
// Shows data that was written to a file in its mapped views.
void update_sections(struct object file, LONGLONG offset, const void *data, ULONG length);

// names.c

void hook_names(void);
// Writes the self-relative form of a security descriptor and returns its length. Either may be null.
ULONG copy_descriptor(void *descriptor, void *target);

// win32.c

void hook_win32(void);
// Returns the simulated drive that a Win32 name is on, or 0. With a drive, the caller must free the NT path.
char find_path(const wchar_t *name, UNICODE_STRING *path);
// Sets the last error unless the status is a success; returns true if it is.
BOOL set_error(NTSTATUS status);

// files.c, streams.c

void hook_files(void);
void hook_streams(void);
void hook_processes(void);
