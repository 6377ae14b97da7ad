// Installs the hooks when the DLL is loaded. No other thread of the program runs at that time.

#include "redirect.h"
#include <stdio.h>
#include <string.h>

enum { STUB_BYTES = 32, EXIT_NOT_SIMULATED = 99 };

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

static void overwrite(void *target, const void *bytes, size_t length)
{
    DWORD protection;
    if (!VirtualProtect(target, length, PAGE_EXECUTE_READWRITE, &protection))
        not_simulated("cannot patch the memory at %p: error %lu.", target, GetLastError());
    memcpy(target, bytes, length);
    VirtualProtect(target, length, protection, &protection);
}

// A system call stub has no relative address that leaves it, so a copy of it is the original function.
void patch_system_call(const char *name, void *hook, void **real)
{
    // mov r10, rcx; mov eax, number
    static const BYTE start[] = { 0x4C, 0x8B, 0xD1, 0xB8 };
    BYTE *stub = (BYTE *)GetProcAddress(GetModuleHandleA("ntdll"), name);
    BYTE *copy = VirtualAlloc(NULL, STUB_BYTES, MEM_COMMIT | MEM_RESERVE, PAGE_EXECUTE_READWRITE);
    if (!stub || !copy || memcmp(stub, start, sizeof(start)) != 0)
        not_simulated("%s of this Wine is not a system call stub as in Wine 10.", name);
    *real = memcpy(copy, stub, STUB_BYTES);

    // mov rax, hook; jmp rax
    BYTE jump[12] = { 0x48, 0xB8, [10] = 0xFF, 0xE0 };
    memcpy(jump + 2, &hook, sizeof(hook));
    overwrite(stub, jump, sizeof(jump));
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
    overwrite(entry, &hook, sizeof(hook));
}

BOOL WINAPI DllMain(HINSTANCE module, DWORD reason, void *reserved)
{
    (void)module, (void)reserved;
    if (reason != DLL_PROCESS_ATTACH)
        return TRUE;
    find_drives();
    hook_handles();
    hook_completion();
    hook_names();
    hook_files();
    hook_sections();
    hook_win32();
    hook_streams();
    return TRUE;
}
