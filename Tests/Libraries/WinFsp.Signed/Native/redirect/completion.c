// Completes requests as the I/O manager does: status block, event, APC and completion port. Every request finishes
// before its call returns, except change notifications and blocking locks. The server answers those with STATUS_PENDING
// until they are ready, and they are polled.

#include "redirect.h"

enum { POLL_INTERVAL_MS = 10 };

NTSTATUS NTAPI NtSetIoCompletion(HANDLE port, ULONG_PTR key, void *context, NTSTATUS status, ULONG_PTR information);
NTSTATUS NTAPI NtQueueApcThread(HANDLE thread, PIO_APC_ROUTINE routine, void *context, void *io, ULONG_PTR reserved);

struct pending
{
    struct object file;
    struct completion completion;
    struct request request;
    DWORD thread_id;
    volatile bool is_cancelled;
    struct pending *next;
};

static struct pending *all_pending;
static SRWLOCK lock = SRWLOCK_INIT;

static void queue_apc(DWORD thread_id, struct completion completion)
{
    HANDLE thread = OpenThread(THREAD_SET_CONTEXT, FALSE, thread_id);
    NtQueueApcThread(thread, completion.apc, completion.context, completion.io, 0);
    CloseHandle(thread);
}

NTSTATUS complete(struct object file, struct completion completion, struct reply reply, DWORD waiter_id)
{
    if (completion.io)
    {
        completion.io->Information = reply.information;
        MemoryBarrier();
        completion.io->Status = reply.status;
    }

    // A request that fails immediately notifies through its return value alone.
    if (!waiter_id && (ULONG)reply.status >> 30 == 3)
        return reply.status;
    if (completion.event)
        SetEvent(completion.event);
    bool skips_port = !waiter_id && (file.notification_modes & FILE_SKIP_COMPLETION_PORT_ON_SUCCESS);
    if (completion.apc)
        queue_apc(waiter_id ? waiter_id : GetCurrentThreadId(), completion);
    else if (file.port && completion.context && !skips_port)
        NtSetIoCompletion(file.port, file.key, completion.context, reply.status, reply.information);
    return reply.status;
}

static struct reply poll_until_ready(struct pending *pending)
{
    struct reply reply;
    do
    {
        Sleep(POLL_INTERVAL_MS);
        if (pending->is_cancelled)
            return (struct reply){ .status = STATUS_CANCELLED };
        reply = forward(pending->file.drive, pending->request);
    } while (reply.status == STATUS_PENDING);

    // The file was closed while the request waited.
    if (reply.status == STATUS_INVALID_HANDLE)
        reply.status = pending->request.call == NOTIFY_CHANGE ? STATUS_NOTIFY_CLEANUP : STATUS_RANGE_NOT_LOCKED;
    return reply;
}

static DWORD WINAPI finish(void *argument)
{
    struct pending *pending = argument, **link = &all_pending;
    struct reply reply = poll_until_ready(pending);
    AcquireSRWLockExclusive(&lock);
    while (*link != pending)
        link = &(*link)->next;
    *link = pending->next;
    ReleaseSRWLockExclusive(&lock);
    complete(pending->file, pending->completion, reply, pending->thread_id);
    free(pending);
    return reply.status;
}

NTSTATUS submit(struct object file, struct completion completion, struct request request)
{
    request.id = file.id;
    struct reply reply = forward(file.drive, request);
    if (reply.status != STATUS_PENDING)
        return complete(file, completion, reply, 0);

    struct pending *pending = allocate(sizeof(*pending));
    AcquireSRWLockExclusive(&lock);
    *pending = (struct pending){ file, completion, request, GetCurrentThreadId(), false, all_pending };
    all_pending = pending;
    ReleaseSRWLockExclusive(&lock);
    if (completion.event)
        ResetEvent(completion.event);
    // Wine's LockFileEx passes no status block, so its caller could not get a later result.
    if (!file.is_overlapped || !completion.io)
        return finish(pending);
    if (!completion.event && !completion.apc && !file.port)
        not_simulated("a pending request needs an event, an APC or a completion port.");
    if (!CloseHandle(CreateThread(NULL, 0, finish, pending, 0, NULL)))
        not_simulated("cannot start a thread for a pending request.");
    return STATUS_PENDING;
}

// A null status block and a thread id of 0 match every request of the file.
static bool cancel(struct object file, IO_STATUS_BLOCK *io, DWORD thread_id)
{
    bool is_found = false;
    AcquireSRWLockExclusive(&lock);
    for (struct pending *pending = all_pending; pending; pending = pending->next)
        if (pending->file.drive == file.drive && pending->file.id == file.id &&
            (!io || pending->completion.io == io) && (!thread_id || pending->thread_id == thread_id))
            is_found = pending->is_cancelled = true;
    ReleaseSRWLockExclusive(&lock);
    return is_found;
}

SYSTEM_CALL(NtCancelIoFile, HANDLE handle, IO_STATUS_BLOCK *result)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtCancelIoFile(handle, result);
    cancel(file, NULL, GetCurrentThreadId());
    return result->Status = STATUS_SUCCESS;
}

SYSTEM_CALL(NtCancelIoFileEx, HANDLE handle, IO_STATUS_BLOCK *io, IO_STATUS_BLOCK *result)
{
    struct object file;
    if (!find_file(handle, &file))
        return real_NtCancelIoFileEx(handle, io, result);
    return result->Status = cancel(file, io, 0) ? STATUS_SUCCESS : STATUS_NOT_FOUND;
}

void hook_completion(void)
{
    HOOK_SYSTEM_CALL(NtCancelIoFile);
    HOOK_SYSTEM_CALL(NtCancelIoFileEx);
}
