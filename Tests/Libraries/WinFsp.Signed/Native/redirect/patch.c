// Installs the hooks when the DLL is loaded. Other threads may be running: a process that mounts a drive loads it too.

#include "redirect.h"
#include <stdio.h>
#include <string.h>

enum { STUB_BYTES = 32, THIRD_AT = 8, EXIT_NOT_SIMULATED = 99 };

NTSTATUS NTAPI NtAllocateVirtualMemory(
    HANDLE process, void **address, ULONG_PTR highest_address, SIZE_T *size, ULONG type, ULONG protection);

void not_simulated(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    fputs("drive run: ", stderr);
    vfprintf(stderr, format, arguments);
    fputs("\n", stderr);
    fflush(stderr);
    va_end(arguments);
    TerminateProcess(GetCurrentProcess(), EXIT_NOT_SIMULATED);
    abort();
}

void *allocate(size_t bytes)
{
    void *memory = calloc(1, bytes);
    if (!memory)
        not_simulated("out of memory for %Iu bytes.", bytes);
    return memory;
}

// Replaces 8 aligned bytes atomically.
static void overwrite(void *target, LONG64 value)
{
    DWORD protection;
    if (!VirtualProtect(target, sizeof(value), PAGE_EXECUTE_READWRITE, &protection))
        not_simulated("cannot patch the memory at %p: error %lu.", target, GetLastError());
    InterlockedExchange64(target, value);
    VirtualProtect(target, sizeof(value), protection, &protection);
}

// A system call stub has no relative address that leaves it, so a copy of it is the original function. Only its third
// instruction is replaced, so that no thread can be in the middle of the change.
void patch_system_call(const char *name, void *hook, void **real)
{
    // mov r10, rcx; mov eax, number; test byte [address], 1
    static const BYTE first[] = { 0x4C, 0x8B, 0xD1, 0xB8 }, third[] = { 0xF6, 0x04, 0x25 };
    BYTE *stub = (BYTE *)GetProcAddress(GetModuleHandleA("ntdll"), name);
    if (!stub || (ULONG_PTR)stub % THIRD_AT != 0 || memcmp(stub, first, sizeof(first)) != 0 ||
        memcmp(stub + THIRD_AT, third, sizeof(third)) != 0)
        not_simulated("%s of this Wine is not a system call stub as in Wine 10.", name);

    struct { BYTE code[STUB_BYTES]; void *hook; } *low = NULL;
    SIZE_T size = sizeof(*low);
    if (NtAllocateVirtualMemory(
            GetCurrentProcess(), (void **)&low, MAXLONG, &size, MEM_COMMIT | MEM_RESERVE, PAGE_EXECUTE_READWRITE) < 0)
        not_simulated("no memory below 2 GiB for the hook of %s.", name);
    *real = memcpy(low->code, stub, STUB_BYTES);
    low->hook = hook;
    // jmp [32-bit address]
    overwrite(stub + THIRD_AT, 0x2524FF | (LONG64)&low->hook << 24);
}

// The export of Wine's kernel32 jumps to kernelbase through the import table. Replacing that entry also covers the
// functions of kernel32 that call this one, such as MoveFileW.
void patch_function(const char *name, void *hook, void **real)
{
    // lea rsp, [rsp]; jmp [rip + distance]
    static const BYTE start[] = { 0x48, 0x8D, 0xA4, 0x24, 0, 0, 0, 0, 0xFF, 0x25 };
    BYTE *thunk = (BYTE *)GetProcAddress(GetModuleHandleA("kernel32"), name);
    if (!thunk || memcmp(thunk, start, sizeof(start)) != 0)
        not_simulated("%s of this Wine's kernel32 is not a jump to kernelbase as in Wine 10.", name);
    LONG *distance = (LONG *)(thunk + sizeof(start));
    void **entry = (void **)((BYTE *)(distance + 1) + *distance);
    *real = *entry;
    overwrite(entry, (LONG64)hook);
}

BOOL WINAPI DllMain(HINSTANCE module, DWORD reason, void *reserved)
{
    (void)module, (void)reserved;
    if (reason != DLL_PROCESS_ATTACH)
        return TRUE;
    find_drives();
    hook_handles();
    hook_completion();
    hook_sections();
    hook_names();
    hook_files();
    hook_win32();
    hook_streams();
    hook_processes();
    return TRUE;
}
