using System.Collections.Generic;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Files;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Explorer;

/// <summary>Collects the next reply to a user. Thread-safe.</summary>
/// <param name="report">Writes to the archiver's log, never to the user.</param>
internal sealed class VerbProgress(MoverReport report) : IFileOutput
{
    private const int MaxChars = 8 << 20;

    private readonly Lock _mutex = new();
    private readonly Signal _taken = new();

    // Guarded by _mutex.
    private List<VerbReply.Entry> _files = [];
    private List<string> _notes = [];
    private long _chars;
    private TaskCompletionSource _due = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <inheritdoc/>
    public MoverReport Report => report;

    /// <inheritdoc/>
    public string? Phase { get; set; }

    /// <inheritdoc/>
    public long FailedCount { get; private set; }

    /// <summary>The user has been released from waiting, and gets no further results.</summary>
    public bool IsDetached { get; private set; }

    /// <summary>Completes when the user waits for the next reply.</summary>
    public Task Due => _due.Task;

    /// <inheritdoc/>
    public void Add(NamedFile file, ulong size, FileResult result)
    {
        if ((result.UserMessage ?? result.Message) is { } message)
            result = result with { Message = NameText.Readable(message) };
        lock (_mutex)
        {
            FailedCount += result.Outcome == FileOutcome.Failed ? 1 : 0;
            if (IsDetached)
                return;
            Reserve(file.Path.Length + (result.Message?.Length ?? 0));
            _files.Add(new VerbReply.Entry(file.Ino, size, result) { Path = NameText.Readable(file.Path) });
        }
    }

    /// <inheritdoc/>
    public void Note(string message)
    {
        lock (_mutex)
        {
            Reserve(message.Length);
            _notes.Add(NameText.Readable(message));
        }
    }

    /// <summary>Makes a reply due that asks for more tickets or, if the request is detached, is the last.</summary>
    /// <returns>Completes when all earlier replies have been sent.</returns>
    public Task AcknowledgeAsync(bool isDetached)
    {
        lock (_mutex)
        {
            IsDetached = isDetached;
            _ = _due.TrySetResult();
            return _taken.Next;
        }
    }

    /// <summary>Returns all that was collected since the previous call.</summary>
    public VerbReply Take(bool isLast, string? error)
    {
        long bytes = report.BytesRecalled.Value;
        lock (_mutex)
        {
            string? phase = Phase ?? (bytes > 0 ? $"{ByteText.Of(bytes)} transferred" : null);
            var reply = new VerbReply(_files, phase, isLast || IsDetached, error)
            {
                WantsMore = _due.Task.IsCompleted && !IsDetached,
                Notes = _notes,
            };
            (_files, _notes, _due) = ([], [], new(TaskCreationOptions.RunContinuationsAsynchronously));
            _chars = 0;
            _taken.Raise();
            return reply;
        }
    }

    private void Reserve(int chars)
    {
        if ((_chars += chars) > MaxChars || _files.Count > VerbRequest.MaxFiles)
            throw new IOException("The results were not read fast enough. Write them to a file.");
    }
}
