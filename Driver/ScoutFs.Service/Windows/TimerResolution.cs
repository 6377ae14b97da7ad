using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace ScoutFs.Service.Windows;

/// <summary>Lock handoffs wait 1 to 5 ms, and the default timer tick of Windows is 15.6 ms.</summary>
[SupportedOSPlatform("windows")]
internal static class TimerResolution
{
    private const nint CurrentProcess = -1;
    private const int PowerThrottlingClass = 4;
    private const uint PowerThrottlingVersion = 1;
    private const uint IgnoreTimerResolution = 4;

    /// <summary>Requests a tick of 1 ms until the process exits. A failure only makes handoffs slower.</summary>
    public static void Raise()
    {
        // Windows 11 ignores the request of a process without a visible window, unless the process turns that off.
        // The fields of PROCESS_POWER_THROTTLING_STATE are version, control mask and state mask.
        uint[] state = [PowerThrottlingVersion, IgnoreTimerResolution, 0];
        _ = SetProcessInformation(CurrentProcess, PowerThrottlingClass, state, state.Length * sizeof(uint));
        _ = BeginPeriod(1);
    }

    [DllImport("winmm", EntryPoint = "timeBeginPeriod")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern uint BeginPeriod(uint periodMs);

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int SetProcessInformation(nint process, int kind, uint[] state, int sizeBytes);
}
