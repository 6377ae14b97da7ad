using System;
using System.Globalization;
using System.Threading;

namespace ScoutFs.Soak.Archive;

/// <summary>Looks for threads that wait longer than anybody may.</summary>
internal sealed class HangWatch : IDisposable
{
    /// <summary>No call takes longer.</summary>
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

    /// <summary>No step takes longer that starts programs, or waits for the periodic commit.</summary>
    public static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(1);

    private readonly Board _board;
    private readonly Timer _timer;

    /// <summary>Starts looking.</summary>
    public HangWatch(Board board)
    {
        _board = board;
        _board.Watch();
        _timer = new Timer(_ => Look(), null, TimeSpan.Zero, TimeSpan.FromSeconds(1));
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        // It looks at memory that is gone soon.
        using var ended = new ManualResetEvent(false);
        if (_timer.Dispose(ended))
            _ = ended.WaitOne();
    }

    private unsafe void Look()
    {
        _board.Watch();

        // The one that has waited longest: others may wait for it. Calls end while this looks, so each place is read
        // once.
        int oldest = -1;
        var waiting = default(CallSlot);
        for (int i = 0; i < Board.CountSlots; i++)
        {
            var slot = *_board.Slot(i);
            if (slot.Process != 0 && slot.Since != 0 && (oldest < 0 || slot.Since < waiting.Since))
                (oldest, waiting) = (i, slot);
        }

        if (oldest >= 0 && Environment.TickCount64 - waiting.Since > WaitTimeout.TotalMilliseconds)
            Fail(oldest, waiting);
    }

    private void Fail(int index, in CallSlot slot)
    {
        long age = Environment.TickCount64 - slot.Since;
        var file = slot.File >= 0 ? _board.Files[slot.File] : null;
        string who = slot.IsAgent != 0 ? "The agent" : "A program";
        _board.Fail(string.Create(
            CultureInfo.InvariantCulture,
            $"{who} (process {slot.Process}, thread {slot.Thread}) has been waiting for {age / 1000} s in "
            + $"{(Act)slot.Act} {file?.Name} {slot.Offset}+{slot.Length}.\n"
            + $"{Caller.DescribeWait(slot.Process, slot.Thread)}Others that wait:\n{Others(index)}"
            + $"Last events of {file?.Name}:\n{file?.Events(60)}"));
    }

    private unsafe string Others(int but)
    {
        string text = "";
        for (int i = 0; i < Board.CountSlots; i++)
        {
            var slot = *_board.Slot(i);
            long age = Environment.TickCount64 - slot.Since;
            if (i == but || slot.Process == 0 || slot.Since == 0 || age < 1000)
                continue;
            text += string.Create(
                CultureInfo.InvariantCulture,
                $"  {(slot.IsAgent != 0 ? "agent" : "program")} {slot.Thread}: {(Act)slot.Act} f{slot.File} "
                + $"{slot.Offset}+{slot.Length} for {age} ms\n");
        }

        return text;
    }
}
