// Replaces WiX's native library, which exists only for 32-bit processes. It writes a placeholder for each cabinet.

#include <windows.h>
#include <stdio.h>

HRESULT CreateCabBegin(const wchar_t *name, const wchar_t *folder)
{
    wchar_t path[MAX_PATH];
    swprintf(path, MAX_PATH, L"%ls\\%ls", folder, name);
    FILE *file = _wfopen(path, L"wb");
    return file && fputs("MSCF", file) >= 0 && fclose(file) == 0 ? S_OK : E_FAIL;
}

HRESULT CreateCabAddFile(void) { return S_OK; }

HRESULT CreateCabFinish(void) { return S_OK; }

HRESULT ResetAcls(void) { return S_OK; }
