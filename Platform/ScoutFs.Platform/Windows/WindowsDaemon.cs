using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.Diagnostics;
using System.IO;
using System.IO.Pipes;
using System.Linq;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Platform.Windows;

/// <summary>A Windows process outside the caller's console and job object. An ssh or WinRM session kills all processes
/// of its job when it ends, and <see cref="Process.Start(ProcessStartInfo)"/> cannot leave a job.</summary>
/// <param name="Process">The process; its standard input is at end of file.</param>
/// <param name="Output">Its standard output.</param>
/// <param name="Error">Its standard error.</param>
/// <param name="IsInCallersJob">The job forbids breakaway, so the process may be killed with it.</param>
internal sealed record WindowsDaemon(Process Process, StreamReader Output, StreamReader Error, bool IsInCallersJob)
{
    private const uint CreateSuspended = 0x4;
    private const uint CreateNewProcessGroup = 0x200;
    private const uint CreateBreakawayFromJob = 0x1000000;
    private const uint CreateNoWindow = 0x8000000;
    private const int UseStandardHandles = 0x100;
    private const int ErrorAccessDenied = 5;

    /// <summary>Starts a program.</summary>
    /// <exception cref="Win32Exception">It cannot be started.</exception>
    public static WindowsDaemon Start(string program, IEnumerable<string> arguments)
    {
        using var input = new AnonymousPipeServerStream(PipeDirection.Out, HandleInheritability.Inheritable);
        var output = new AnonymousPipeServerStream(PipeDirection.In, HandleInheritability.Inheritable);
        var error = new AnonymousPipeServerStream(PipeDirection.In, HandleInheritability.Inheritable);
        using SafePipeHandle childInput = input.ClientSafePipeHandle,
            childOutput = output.ClientSafePipeHandle,
            childError = error.ClientSafePipeHandle;
        var startup = new StartupFields
        {
            SizeBytes = Marshal.SizeOf<StartupFields>(),
            Flags = UseStandardHandles,
            Input = childInput.DangerousGetHandle(),
            Output = childOutput.DangerousGetHandle(),
            Error = childError.DangerousGetHandle(),
        };
        char[] line = (CommandLineOf([program, .. arguments]) + '\0').ToCharArray();
        CreatedFields created = default;
        bool isInJob = CreateOutsideJob(flags =>
            CreateProcess(program, line, 0, 0, 1, flags, 0, 0, ref startup, out created) != 0
                ? 0
                : Marshal.GetLastPInvokeError());
        using SafeWaitHandle handle = new(created.Process, ownsHandle: true),
            thread = new(created.Thread, ownsHandle: true);

        // Opened while the process is suspended, the handle keeps the exit code of a process that fails immediately.
        var process = Process.GetProcessById(created.ProcessId);
        _ = process.SafeHandle;
        _ = ResumeThread(thread);
        return new WindowsDaemon(process, new StreamReader(output), new StreamReader(error), isInJob);
    }

    /// <summary>Creates the process outside the caller's job, or inside if the job forbids that.</summary>
    /// <param name="create">Calls CreateProcess with creation flags; returns 0 or the Win32 error.</param>
    /// <returns>True if the process is in the caller's job.</returns>
    /// <exception cref="Win32Exception">It cannot be created.</exception>
    internal static bool CreateOutsideJob(Func<uint, int> create)
    {
        const uint Flags = CreateSuspended | CreateNewProcessGroup | CreateNoWindow;
        int error = create(Flags | CreateBreakawayFromJob);
        bool isInJob = error == ErrorAccessDenied;
        if (isInJob)
            error = create(Flags);
        return error == 0 ? isInJob : throw new Win32Exception(error);
    }

    /// <summary>Quotes arguments so that CommandLineToArgvW returns them unchanged.</summary>
    internal static string CommandLineOf(IEnumerable<string> words) => string.Join(' ', words.Select(Quote));

    // Backslashes are literal, except in a run that ends at a quote.
    private static string Quote(string word)
    {
        var quoted = new StringBuilder("\"");
        int countBackslashes = 0;
        foreach (char letter in word)
        {
            _ = quoted.Append('\\', letter == '"' ? countBackslashes + 1 : 0).Append(letter);
            countBackslashes = letter == '\\' ? countBackslashes + 1 : 0;
        }

        return quoted.Append('\\', countBackslashes).Append('"').ToString();
    }

    [DllImport("kernel32", EntryPoint = "CreateProcessW", CharSet = CharSet.Unicode, SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int CreateProcess(
        string program,
        [In, Out] char[] commandLine,
        nint processAttributes,
        nint threadAttributes,
        int inheritsHandles,
        uint flags,
        nint environment,
        nint directory,
        ref StartupFields startup,
        out CreatedFields created);

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int ResumeThread(SafeWaitHandle thread);

    // STARTUPINFOW of 64-bit Windows.
    [StructLayout(LayoutKind.Explicit, Size = 104)]
    private struct StartupFields
    {
        [FieldOffset(0)]
        public int SizeBytes;

        [FieldOffset(60)]
        public int Flags;

        [FieldOffset(80)]
        public nint Input;

        [FieldOffset(88)]
        public nint Output;

        [FieldOffset(96)]
        public nint Error;
    }

    // PROCESS_INFORMATION.
    [StructLayout(LayoutKind.Sequential)]
    private readonly struct CreatedFields
    {
        public readonly nint Process;
        public readonly nint Thread;
        public readonly int ProcessId;
        public readonly int ThreadId;
    }
}
