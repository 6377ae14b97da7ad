// winfsp-x64.dll of the simulated WinFsp: the functions that programs look up themselves. The simulation is in
// winfsp-msil.dll, which says with SimulatedWinFspConnect what they lead to.

#define EXPORT __declspec(dllexport)

typedef void SetGuard(void *files, void *enter, void *leave);
typedef void SetOperation(void *files, int kind, void *handler);
typedef int Create(void *files, void *request, void *response);

static SetGuard *set_guard;
static SetOperation *set_operation;
static Create *create;

EXPORT void SimulatedWinFspConnect(SetGuard *guard, SetOperation *operation, Create *creation)
{
    set_guard = guard;
    set_operation = operation;
    create = creation;
}

EXPORT void FspFileSystemSetOperationGuardF(void *files, void *enter, void *leave)
{
    set_guard(files, enter, leave);
}

EXPORT void FspFileSystemSetOperationF(void *files, int kind, void *handler)
{
    set_operation(files, kind, handler);
}

EXPORT int FspFileSystemOpCreate(void *files, void *request, void *response)
{
    return create(files, request, response);
}
