using System;
using System.IO;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading;

namespace ScoutFs.Platform.Windows;

/// <summary>Switches the Windows console's output code page to UTF-8 until it is disposed.</summary>
/// <remarks>The programs write UTF-8, and a console decodes bytes by its code page (437, 850, 932). No byte of the
/// output is converted, so binary and JSON output stay exact. The console outlives the process, so the previous code
/// page has to be restored.</remarks>
public sealed class Utf8Console : IDisposable
{
    private const uint Utf8 = 65001;

    private readonly Func<uint, bool> _setCodePage;
    private PosixSignalRegistration[] _signals = [];

    // 0: there is nothing to restore.
    private uint _previous;

    /// <summary>Switches a console.</summary>
    /// <param name="codePage">Its code page; 0 if the process has no console.</param>
    /// <param name="setCodePage">SetConsoleOutputCP.</param>
    public Utf8Console(uint codePage, Func<uint, bool> setCodePage)
    {
        _setCodePage = setCodePage;
        if (codePage is not (0 or Utf8) && setCodePage(Utf8))
            _previous = codePage;
    }

    /// <summary>Switches the console of this process. Call it before anything is written.</summary>
    /// <returns>Null on systems other than Windows.</returns>
    public static Utf8Console? Enter()
    {
        if (!OperatingSystem.IsWindows())
            return null;
        var console = new Utf8Console(GetConsoleOutputCP(), static codePage => SetConsoleOutputCP(codePage) != 0);

        // Without a console, .NET would write the ANSI code page.
        Console.SetOut(CreateWriter(Console.OpenStandardOutput()));
        Console.SetError(CreateWriter(Console.OpenStandardError()));

        // Environment.Exit, a crash, and Ctrl-C or Ctrl-Break that nothing handles all skip Dispose.
        AppDomain.CurrentDomain.ProcessExit += (_, _) => console.Restore();
        AppDomain.CurrentDomain.UnhandledException += (_, _) => console.Restore();
        console._signals =
        [
            PosixSignalRegistration.Create(PosixSignal.SIGINT, console.OnSignal),
            PosixSignalRegistration.Create(PosixSignal.SIGQUIT, console.OnSignal),
        ];
        return console;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Restore();
        foreach (var signal in _signals)
            signal.Dispose();
    }

    private static StreamWriter CreateWriter(Stream stream) =>
        new(stream, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false)) { AutoFlush = true };

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern uint GetConsoleOutputCP();

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int SetConsoleOutputCP(uint codePage);

    private void OnSignal(PosixSignalContext context)
    {
        if (!context.Cancel)
            Restore();
    }

    private void Restore()
    {
        if (Interlocked.Exchange(ref _previous, 0) is not 0 and var previous)
            _ = _setCodePage(previous);
    }
}
