// When a program under "drive run" starts itself again, the new process also runs under "drive run". So does the copy
// that the self-test starts under another name.

#include "redirect.h"
#include <wchar.h>

static __typeof__(CreateProcessW) *real_CreateProcessW;

static BOOL WINAPI hook_CreateProcessW(const wchar_t *program, wchar_t *line, SECURITY_ATTRIBUTES *of_process,
    SECURITY_ATTRIBUTES *of_thread, BOOL inherits, DWORD flags, void *environment, const wchar_t *directory,
    STARTUPINFOW *startup, PROCESS_INFORMATION *child)
{
    wchar_t own[MAX_PATH], launcher[MAX_PATH], *longer = NULL;
    DWORD length = GetModuleFileNameW(NULL, own, MAX_PATH);
    if (!program && line && (_wcsnicmp(line + (*line == '"'), own, length) == 0 || wcsstr(line, L" selftest-map ")) &&
        GetEnvironmentVariableW(L"SIMULATED_WINFSP_LAUNCHER", launcher, MAX_PATH))
    {
        longer = allocate(sizeof(L"drive run ") + wcslen(line) * sizeof(wchar_t));
        line = wcscat(wcscpy(longer, L"drive run "), line);
        program = launcher;
    }

    BOOL is_started = real_CreateProcessW(
        program, line, of_process, of_thread, inherits, flags, environment, directory, startup, child);
    free(longer);
    return is_started;
}

void hook_processes(void)
{
    patch_function("CreateProcessW", hook_CreateProcessW, (void **)&real_CreateProcessW);
}
