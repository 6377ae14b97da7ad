using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Threading;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Cli.Shared;

/// <summary>Handles termination signals: SIGINT (Ctrl-C), SIGTERM and SIGHUP (a closed terminal).</summary>
/// <remarks>
/// The first signal cancels the command, which unmounts cleanly. The second terminates the process immediately. SIGHUP
/// never counts as a second signal, because the kernel, the shell and wrappers may each send one. Neither does a signal
/// within 300 ms of the previous one, such as a Ctrl-C that the parent forwards. A command can handle signals itself
/// through <see cref="CliConsole.Interrupted"/>.
/// </remarks>
internal sealed class CliSignals : IDisposable
{
    private static readonly TimeSpan DuplicateWindow = TimeSpan.FromMilliseconds(300);

    private readonly CliConsole _console;
    private readonly CancellationTokenSource _interrupt = new();
    private readonly List<PosixSignalRegistration> _registrations = [];
    private readonly SessionEnd _sessionEnd;
    private readonly Lock _lock = new();
    private int _count;
    private long _last;

    /// <summary>Registers the handlers, which stay active until disposal.</summary>
    public CliSignals(CliConsole console)
    {
        _console = console;
        var signals = new List<PosixSignal> { PosixSignal.SIGINT, PosixSignal.SIGTERM };
        if (OperatingSystem.IsLinux() && !IsHangUpIgnored(ReadStatus()))
            signals.Add(PosixSignal.SIGHUP);
        foreach (var signal in signals)
            _registrations.Add(PosixSignalRegistration.Create(signal, Take));
        _sessionEnd = SessionEnd.Listen(EndSession);
    }

    /// <summary>Cancelled by the first signal.</summary>
    public CancellationToken Token => _interrupt.Token;

    /// <summary>True if SIGHUP is ignored, as under nohup.</summary>
    /// <param name="status">Lines of /proc/self/status.</param>
    public static bool IsHangUpIgnored(IEnumerable<string> status)
    {
        const string Label = "SigIgn:";
        string? line = status.FirstOrDefault(line => line.StartsWith(Label, StringComparison.Ordinal));

        // Bit 0 is signal 1, SIGHUP.
        return line is not null && ulong.TryParse(
            line.AsSpan(Label.Length).Trim(),
            NumberStyles.AllowHexSpecifier,
            CultureInfo.InvariantCulture,
            out ulong ignored) && (ignored & 1) != 0;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _sessionEnd.Dispose();
        _registrations.ForEach(registration => registration.Dispose());
        _interrupt.Dispose();
    }

    /// <summary>Handles a signal.</summary>
    /// <param name="context">The signal, and whether to suppress its default action.</param>
    internal void Take(PosixSignalContext context)
    {
        int count;
        lock (_lock)
        {
            long now = _console.Time.GetTimestamp();
            bool isSame = _count > 0 && (context.Signal == PosixSignal.SIGHUP
                || _console.Time.GetElapsedTime(_last, now) < DuplicateWindow);
            _last = now;
            if (isSame)
            {
                context.Cancel = true;
                return;
            }

            count = ++_count;
        }

        _console.OnTermination?.Invoke();
        if (_console.Interrupted is { } answer)
        {
            context.Cancel = true;
            answer(count);
            return;
        }

        // On the second signal, let the default action terminate the process.
        if (count > 1)
            return;
        context.Cancel = true;
        _ = _interrupt.CancelAsync();
        _console.Note("Interrupted: stopping cleanly. Interrupt again to stop immediately.");
    }

    /// <summary>Windows is closing the console, logging off or shutting down, and allows a few seconds.</summary>
    /// <remarks>A command that responds in steps receives both the interrupt and the cancellation, and so skips the
    /// step in which it waits for applications with open files.</remarks>
    internal void EndSession()
    {
        int count;
        lock (_lock)
            count = ++_count;
        _console.OnTermination?.Invoke();
        _console.Interrupted?.Invoke(count);
        _ = _interrupt.CancelAsync();
    }

    private static string[] ReadStatus()
    {
        try
        {
            return File.ReadAllLines("/proc/self/status");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
