using System;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Threading;

namespace ScoutFs.Platform.Windows;

/// <summary>A hidden window that receives WM_ENDSESSION. A process that has loaded user32.dll, which any library may
/// do, gets no console events for logoff and shutdown.</summary>
[SupportedOSPlatform("windows")]
internal static class SessionWindow
{
    private const uint QueryEndSession = 0x11;
    private const uint EndSession = 0x16;
    private const int WindowProcedureIndex = -4;
    private const int MessageBytes = 48;

    // The lowest level for applications: the others close their files first.
    private const uint ShutDownLast = 0x100;

    private delegate nint WindowProcedure(nint window, uint message, nint first, nint second);

    /// <summary>Runs the window on a background thread.</summary>
    /// <param name="onEnd">Called when the session ends; Windows may terminate the process when it returns.</param>
    public static void Start(Action onEnd) =>
        new Thread(() => Run(onEnd)) { IsBackground = true, Name = "session-end" }.Start();

    private static void Run(Action onEnd)
    {
        // A top-level window, because message-only windows receive no broadcasts.
        nint window = CreateWindowEx(0, "STATIC", "ScoutFS", 0, 0, 0, 0, 0, 0, 0, 0, 0);
        if (window == 0)
            return;
        WindowProcedure procedure = (_, message, first, second) => Handle(window, message, first, second, onEnd);
        _ = GCHandle.Alloc(procedure);
        _ = SetWindowLongPtr(window, WindowProcedureIndex, procedure);
        _ = SetProcessShutdownParameters(ShutDownLast, 0);

        // Both messages are sent, not posted, so GetMessage itself delivers them.
        byte[] posted = new byte[MessageBytes];
        while (GetMessage(posted, 0, 0, 0) > 0)
        {
            // Posted messages mean nothing to this window.
        }
    }

    private static nint Handle(nint window, uint message, nint first, nint second, Action onEnd)
    {
        switch (message)
        {
            case QueryEndSession:
                // Without a reason, Windows terminates a process that has no visible window after 5 seconds.
                _ = ShutdownBlockReasonCreate(window, "Unmounting a ScoutFS volume");
                return 1;
            case EndSession:
                if (first != 0)
                    onEnd();
                _ = ShutdownBlockReasonDestroy(window);
                return 0;
            default:
                return DefWindowProc(window, message, first, second);
        }
    }

    [DllImport("user32", EntryPoint = "CreateWindowExW", CharSet = CharSet.Unicode)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern nint CreateWindowEx(
        uint extendedStyle,
        string className,
        string title,
        uint style,
        int x,
        int y,
        int width,
        int height,
        nint parent,
        nint menu,
        nint instance,
        nint parameter);

    [DllImport("user32", EntryPoint = "SetWindowLongPtrW")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern nint SetWindowLongPtr(nint window, int index, WindowProcedure procedure);

    [DllImport("user32", EntryPoint = "GetMessageW")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int GetMessage([Out] byte[] message, nint window, uint min, uint max);

    [DllImport("user32", EntryPoint = "DefWindowProcW")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern nint DefWindowProc(nint window, uint message, nint first, nint second);

    [DllImport("user32", CharSet = CharSet.Unicode)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int ShutdownBlockReasonCreate(nint window, string reason);

    [DllImport("user32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int ShutdownBlockReasonDestroy(nint window);

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int SetProcessShutdownParameters(uint level, uint flags);
}
