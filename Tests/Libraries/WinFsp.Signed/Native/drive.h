// What the sources of drive.exe share.

#pragma once

#include <windows.h>

// Exit codes.
enum { FAILED = 1, NOT_MOUNTED = 2 };

_Noreturn void fail(int code, const wchar_t *subject, const wchar_t *text);

// Runs the rest of the command line and returns its exit code.
int run(const wchar_t *program);
