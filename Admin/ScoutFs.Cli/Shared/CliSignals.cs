using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Threading;
using ScoutFs.Platform.Windows;

namespace ScoutFs.Cli.Shared;

/// <summary>What asks this program to end: Ctrl-C, SIGTERM, and a terminal that closes (a lost ssh).</summary>
/// <remarks>
/// The first cancels the command, which leaves its volume cleanly; the next ends the program at once. A terminal that
/// closes is told by the system, by the shell and by whoever waits for either, so that never counts as the next; nor
/// does what comes within the same moment, as a Ctrl-C that also reaches whatever runs this program. A command may
/// answer in steps of its own, see <see cref="CliConsole.Interrupted"/>.
/// </remarks>
internal sealed class CliSignals : IDisposable
{
    private static readonly TimeSpan SameMoment = TimeSpan.FromMilliseconds(300);

    private readonly CliConsole _console;
    private readonly CancellationTokenSource _interrupt = new();
    private readonly List<PosixSignalRegistration> _registrations = [];
    private readonly SessionEnd _sessionEnd;
    private readonly Lock _latch = new();
    private int _count;
    private long _last;

    /// <summary>Listens until it is disposed.</summary>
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

    /// <summary>Whether the program was started to outlive its terminal, as nohup does.</summary>
    /// <param name="status">Lines of /proc/self/status.</param>
    public static bool IsHangUpIgnored(IEnumerable<string> status)
    {
        const string Label = "SigIgn:";
        string? line = status.FirstOrDefault(line => line.StartsWith(Label, StringComparison.Ordinal));

        // The first bit is that of the first signal, SIGHUP.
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

    /// <summary>Answers a signal.</summary>
    /// <param name="context">Which, and whether the system is to do nothing more about it.</param>
    internal void Take(PosixSignalContext context)
    {
        int count;
        lock (_latch)
        {
            long now = _console.Time.GetTimestamp();
            bool isSame = _count > 0 && (context.Signal == PosixSignal.SIGHUP
                || _console.Time.GetElapsedTime(_last, now) < SameMoment);
            _last = now;
            if (isSame)
            {
                context.Cancel = true;
                return;
            }

            count = ++_count;
        }

        _console.ToldToEnd?.Invoke();
        if (_console.Interrupted is { } answer)
        {
            context.Cancel = true;
            answer(count);
            return;
        }

        // A second one is not waited for: the system then does what it always does.
        if (count > 1)
            return;
        context.Cancel = true;
        _ = _interrupt.CancelAsync();
        _console.Note("Interrupted: stopping cleanly. Interrupt again to stop at once.");
    }

    /// <summary>Windows is closing the console, logging off or shutting down, and allows a few seconds.</summary>
    /// <remarks>A command that responds in steps receives both the interrupt and the cancellation, and so skips the
    /// step in which it waits for applications with open files.</remarks>
    internal void EndSession()
    {
        int count;
        lock (_latch)
            count = ++_count;
        _console.ToldToEnd?.Invoke();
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
