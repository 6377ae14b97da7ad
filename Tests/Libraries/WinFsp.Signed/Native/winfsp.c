// winfsp-x64.dll of the simulated WinFsp: the functions that programs look up themselves. The simulation is in
// winfsp-msil.dll, which says with SimulatedWinFspConnect what they lead to.

#define EXPORT __declspec(dllexport)

// The simulation's function that has the name and type of an export.
#define SIMULATED(name) ((__typeof__(name) *)get_export(#name))

typedef void *GetExport(const char *name);

static GetExport *get_export;

EXPORT void SimulatedWinFspConnect(GetExport *lookup)
{
    get_export = lookup;
}

EXPORT int FspFileSystemCreate(void *device, void *parameters, void *callbacks, void **files)
{
    return SIMULATED(FspFileSystemCreate)(device, parameters, callbacks, files);
}

EXPORT void FspFileSystemDelete(void *files)
{
    SIMULATED(FspFileSystemDelete)(files);
}

EXPORT int FspFileSystemStartDispatcher(void *files, unsigned threads)
{
    return SIMULATED(FspFileSystemStartDispatcher)(files, threads);
}

EXPORT void FspFileSystemStopDispatcher(void *files)
{
    SIMULATED(FspFileSystemStopDispatcher)(files);
}

EXPORT void FspFileSystemSendResponse(void *files, void *response)
{
    SIMULATED(FspFileSystemSendResponse)(files, response);
}

EXPORT void FspFileSystemSetOperationGuardF(void *files, void *enter, void *leave)
{
    SIMULATED(FspFileSystemSetOperationGuardF)(files, enter, leave);
}

EXPORT void FspFileSystemSetOperationF(void *files, int kind, void *handler)
{
    SIMULATED(FspFileSystemSetOperationF)(files, kind, handler);
}

EXPORT void *FspFileSystemGetOperationContext(void)
{
    return SIMULATED(FspFileSystemGetOperationContext)();
}

EXPORT int FspFileSystemOpCreate(void *files, void *request, void *response)
{
    return SIMULATED(FspFileSystemOpCreate)(files, request, response);
}
