using System;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;

namespace ScoutFs.Platform.Windows;

/// <summary>Handles a closed console, a logoff and a shutdown on Windows. Windows terminates the process as soon as the
/// handler of these events returns, so the handler asks for a forced unmount and blocks until this is disposed.
/// </summary>
/// <remarks>Create it after all <see cref="PosixSignalRegistration"/>s and dispose of it before them: Windows calls the
/// newest handler first, and unregistering waits for a running one.</remarks>
public sealed class SessionEnd : IDisposable
{
    private const uint CloseEvent = 2;
    private const uint LogoffEvent = 5;
    private const uint ShutdownEvent = 6;

    private readonly Action _unmount;
    private readonly bool _isServiceSession;
    private readonly TaskCompletionSource _done = new();
    private int _eventCount;

    /// <summary>Creates a handler that is not registered.</summary>
    /// <param name="unmount">Starts a forced unmount; called at most once.</param>
    /// <param name="isServiceSession">The process runs in session 0, which outlives the logoff of every user.</param>
    internal SessionEnd(Action unmount, bool isServiceSession) =>
        (_unmount, _isServiceSession) = (unmount, isServiceSession);

    private delegate int ConsoleRoutine(uint type);

    /// <summary>Registers a handler for the life of the process; does nothing on other systems.</summary>
    /// <param name="unmount">Starts a forced unmount; called at most once.</param>
    public static SessionEnd Listen(Action unmount)
    {
        if (!OperatingSystem.IsWindows())
            return new SessionEnd(unmount, isServiceSession: false);
        using var process = Process.GetCurrentProcess();
        var end = new SessionEnd(unmount, process.SessionId == 0);
        ConsoleRoutine routine = type => end.HandleConsoleEvent(type) ? 1 : 0;
        _ = GCHandle.Alloc(routine);
        _ = SetConsoleCtrlHandler(routine, 1);
        if (!end._isServiceSession)
            SessionWindow.Start(end.UnmountAndWait);
        return end;
    }

    /// <summary>Lets Windows terminate the process.</summary>
    public void Dispose() => _done.TrySetResult();

    /// <summary>Handles a console control event.</summary>
    /// <returns>False: the next handler receives it.</returns>
    internal bool HandleConsoleEvent(uint type)
    {
        if (type is not (CloseEvent or LogoffEvent or ShutdownEvent))
            return false;
        if (type != LogoffEvent || !_isServiceSession)
            UnmountAndWait();
        return true;
    }

    private void UnmountAndWait()
    {
        try
        {
            if (Interlocked.Increment(ref _eventCount) == 1 && !_done.Task.IsCompleted)
                _unmount();
        }
        catch (ObjectDisposedException)
        {
            // The program is already exiting.
        }

#pragma warning disable VSTHRD002 // Blocking this thread of Windows is what keeps the process alive.
        _done.Task.Wait();
#pragma warning restore VSTHRD002
    }

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int SetConsoleCtrlHandler(ConsoleRoutine routine, int adds);
}
