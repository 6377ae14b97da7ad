using System;
using System.Diagnostics;
using System.Runtime.Versioning;
using System.Security;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.EventLog;

namespace ScoutFs.Service.Logging;

/// <summary>Writes warnings, errors, mounts and unmounts to the Windows event log.</summary>
[SupportedOSPlatform("windows")]
internal sealed class EventSource : ILoggerProvider
{
    private const string Name = "ScoutFs";
    private const int Mounted = 2001;
    private const int Left = 2002;

    private readonly EventLogLoggerProvider _events = new(new EventLogSettings { SourceName = Name });

    private EventSource()
    {
    }

    /// <summary>Returns the event source, or null if the installer has not registered it.</summary>
    public static EventSource? Find()
    {
        try
        {
            return EventLog.SourceExists(Name) ? new EventSource() : null;
        }
        catch (SecurityException)
        {
            // Only administrators may search all logs. Mounts by other users are not reported.
            return null;
        }
    }

    /// <inheritdoc/>
    public ILogger CreateLogger(string categoryName) => new Chosen(_events.CreateLogger(categoryName));

    /// <inheritdoc/>
    public void Dispose() => _events.Dispose();

    private sealed class Chosen(ILogger events) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => events.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (logLevel >= LogLevel.Warning || eventId.Id is Mounted or Left)
                events.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
