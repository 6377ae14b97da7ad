using System;
using Microsoft.Extensions.Logging;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Hosting;

/// <summary>Passes the warnings of shared components on to the archiver's log.</summary>
internal sealed class ReportLogger(MoverReport report) : ILogger
{
    /// <inheritdoc/>
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    /// <inheritdoc/>
    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    /// <inheritdoc/>
    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
            report.Warn(formatter(state, exception));
    }
}
