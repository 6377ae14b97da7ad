// drive run PROGRAM [ARGUMENTS]: starts a program with drive-redirect.dll loaded before any of its own code runs.

#include "drive.h"
#include <wchar.h>

// Skips one argument of a command line and the spaces after it.
static wchar_t *skip_argument(wchar_t *line)
{
    for (BOOL is_quoted = FALSE; *line && (is_quoted || *line != ' '); line++)
        is_quoted ^= *line == '"';
    return line + wcsspn(line, L" ");
}

// kernel32 has the same address in all processes.
static BOOL load_library(HANDLE process, const wchar_t *path)
{
    SIZE_T bytes = (wcslen(path) + 1) * sizeof(wchar_t);
    void *copy = VirtualAllocEx(process, NULL, bytes, MEM_COMMIT, PAGE_READWRITE);
    if (!copy || !WriteProcessMemory(process, copy, path, bytes, NULL))
        return FALSE;
    void *load = GetProcAddress(GetModuleHandleW(L"kernel32"), "LoadLibraryW");
    HANDLE thread = CreateRemoteThread(process, NULL, 0, load, copy, 0, NULL);
    DWORD module = 0;
    return thread && WaitForSingleObject(thread, INFINITE) == WAIT_OBJECT_0 && GetExitCodeThread(thread, &module) &&
        module != 0;
}

int run(const wchar_t *program)
{
    wchar_t library[MAX_PATH + 32];
    GetModuleFileNameW(NULL, library, MAX_PATH);
    SetEnvironmentVariableW(L"SIMULATED_WINFSP_LAUNCHER", library);
    wcscpy(wcsrchr(library, '\\'), L"\\drive-redirect.dll");

    STARTUPINFOW startup = { .cb = sizeof(startup) };
    PROCESS_INFORMATION child;
    wchar_t *line = skip_argument(skip_argument(GetCommandLineW()));
    if (!CreateProcessW(NULL, line, NULL, NULL, TRUE, CREATE_SUSPENDED, NULL, NULL, &startup, &child))
        fail(FAILED, program, L"cannot be started. Give the path of a Windows program.");
    if (!load_library(child.hProcess, library))
    {
        TerminateProcess(child.hProcess, FAILED);
        fail(FAILED, library, L"cannot be loaded into the program. Tests/Labs/wine/winfsp builds it.");
    }

    // The program does not outlive a launcher that is killed, and handles Ctrl-C itself.
    HANDLE job = CreateJobObjectW(NULL, NULL);
    JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits = {
        .BasicLimitInformation.LimitFlags = JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE };
    SetInformationJobObject(job, JobObjectExtendedLimitInformation, &limits, sizeof(limits));
    AssignProcessToJobObject(job, child.hProcess);
    SetConsoleCtrlHandler(NULL, TRUE);

    DWORD code = FAILED;
    ResumeThread(child.hThread);
    WaitForSingleObject(child.hProcess, INFINITE);
    GetExitCodeProcess(child.hProcess, &code);
    return code;
}
