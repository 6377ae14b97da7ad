// Precedes the generated assertions: the headers of the Windows SDK, and what the assertions and sdk-names.txt use.

// What the SDK expects from the headers of Visual C++.
typedef int EXCEPTION_DISPOSITION;
extern "C" int memcmp(const void *, const void *, size_t);
extern "C" void *memcpy(void *, const void *, size_t);
extern "C" void *memmove(void *, const void *, size_t);
extern "C" void *memset(void *, int, size_t);
extern "C" int _wcsicmp(const wchar_t *, const wchar_t *);

#define UNICODE
#define WIN32_LEAN_AND_MEAN
#define WIN32_NO_STATUS
#include <windows.h>
#undef WIN32_NO_STATUS

// Makes the GUIDs of the following headers usable in assertions.
#undef DEFINE_GUID
#define DEFINE_GUID(name, a, b, c, ...) constexpr GUID name = {a, b, c, {__VA_ARGS__}}

#include <ntstatus.h>
#include <winioctl.h>
#include <winternl.h>

// winternl.h has declared the types that ntsecapi.h would declare again, except one.
#define _NTDEF_
typedef NTSTATUS *PNTSTATUS;
#include <cfgmgr32.h>
#include <lm.h>
#include <msiquery.h>
#include <ntddscsi.h>
#include <ntsecapi.h>
#include <timeapi.h>
#include <vmgenerationcounter.h>
#include <winsock2.h>
#include <ws2ipdef.h>

// The offset and the size of a field, which is given as: TYPE, FIELD.
#define AT(type, field) __builtin_offsetof(type, field)
#define BYTES(type, field) sizeof(((type *)0)->field)

// The number that a constant of a pointer type stands for.
#define NUMBER(pointer) (__builtin_constant_p((long long)(pointer)) ? (long long)(pointer) : (long long)(pointer))

constexpr bool same(GUID one, GUID other)
{
    for (int i = 0; i < 8; i++)
        if (one.Data4[i] != other.Data4[i])
            return false;
    return one.Data1 == other.Data1 && one.Data2 == other.Data2 && one.Data3 == other.Data3;
}

// The sizes of a function's result and parameters.
template <int...> struct Sizes {};
template <class Type> constexpr int bytes = sizeof(Type);
template <> constexpr int bytes<void> = 0;
template <class Result, class... Parameters>
Sizes<bytes<Result>, bytes<Parameters>...> signature(Result (*)(Parameters...));
