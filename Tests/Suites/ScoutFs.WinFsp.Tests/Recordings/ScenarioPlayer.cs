using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Runtime.ExceptionServices;
using System.Threading.Tasks;
using Fsp;
using Microsoft.Extensions.Time.Testing;
using ScoutFs.Testing.Windows.Recordings;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Threads;
using ScoutFs.WinFsp.Sample;

namespace ScoutFs.WinFsp.Recordings;

/// <summary>
/// Does what a recorded scenario did, in front of the same simple file system, and writes down what happens. Of a
/// recording's lines only those that say what to do are looked at.
/// </summary>
internal sealed partial class ScenarioPlayer
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private readonly Scenario _scenario;
    private readonly Transcript _transcript = new();
    private readonly SampleTree _tree;
    private readonly SampleFileSystem _files;
    private readonly FakeTimeProvider _time;
    private readonly List<BackgroundCall> _background = [];
    private FileSystemHost? _host;
    private NtCalls? _calls;
    private CallPlayer? _player;

    public ScenarioPlayer(Scenario scenario, FakeTimeProvider time)
    {
        _scenario = scenario;
        _time = time;
        _tree = new SampleTree(RecordedFiles.TreeLines(), scenario.Tags.Contains("sensitive"));
        _files = new SampleFileSystem(_tree, _transcript, scenario.Tags.Contains("noguard"));
    }

    /// <summary>Plays the scenario; gives its lines as they are now.</summary>
    public async Task<List<string>> PlayAsync()
    {
        if (!_scenario.Lines.Contains("! mount"))
            Mount();
        _files.IsTraced = true;
        for (int at = 0; at < _scenario.Lines.Length;)
            at = PlayLine(at);
        await Task.WhenAll(_background.Select(call => call.Task)).WaitAsync(Limit);
        _transcript.WriteCloses();
        List<string> lines = _transcript.Take();
        _files.IsTraced = false;
        _host?.Dispose();
        return lines;
    }

    private CallActivity Activity => _calls!.Activity;

    /// <summary>Plays one line; gives the next that has to be looked at.</summary>
    private int PlayLine(int at)
    {
        string line = _scenario.Lines[at];
        switch (line[0])
        {
            case '>':
                PlayCall(at);
                return at + 1;
            case '!':
                return PlayDirectives(at);
            case '?':
                int number = int.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture);
                bool isDone = _background.Find(call => call.Number == number)!.IsDone;
                _transcript.Add($"? {number} {(isDone ? "done" : "waiting")}");
                return at + 1;
            case '~':
                string watcher = line.Split(' ')[1];
                _player!.ReportWatcher(watcher);
                return at + _scenario.Lines.Skip(at).TakeWhile(
                    next => next.StartsWith($"~ {watcher} ", StringComparison.Ordinal)).Count();
            case '#':
                if (line.EndsWith("seconds later", StringComparison.Ordinal))
                    _time.Advance(TimeSpan.FromSeconds(double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture)));
                _transcript.Add(line);
                return at + 1;
            default:
                return at + 1;
        }
    }

    /// <summary>Does what is done to the volume. Where the recording says so, what follows has no order.</summary>
    private int PlayDirectives(int at)
    {
        int end = at;
        while (end < _scenario.Lines.Length && _scenario.Lines[end][0] == '!')
            end++;
        bool hasNoOrder = end < _scenario.Lines.Length && _scenario.Lines[end] == "% any order";
        int mark = _transcript.Mark();
        for (; at < end; at++)
            PlayDirective(_scenario.Lines[at], at);
        if (_calls is not null)
            Settle();
        if (!hasNoOrder)
            return end;
        _transcript.SortSince(mark);
        _transcript.WriteCloses();
        while (_scenario.Lines[end] != "% end")
            end++;
        return end + 1;
    }

    private void PlayCall(int at)
    {
        string[] parts = _scenario.Lines[at].Split(' ', 3);
        int number = int.Parse(parts[1], CultureInfo.InvariantCulture);
        _transcript.Add(_scenario.Lines[at]);
        Action play = () =>
        {
            SampleFileSystem.SetCallNumber(number);
            _transcript.Add($"< {number} {_player!.Play(parts[2])}");
        };
        if (!IsBackground(at, number))
        {
            play();
            Settle();
            _transcript.WriteCloses();
            return;
        }

        var call = new BackgroundCall(number);
        _background.Add(call);
        call.Task = Activity.Start(() =>
        {
            play();
            call.IsDone = true;
        });
        Settle();
    }

    /// <summary>True when the recording goes on with something else before the call returns.</summary>
    private bool IsBackground(int at, int number)
    {
        string next = _scenario.Lines.Skip(at + 1).FirstOrDefault(line => line[0] is not '.', "");
        return !next.StartsWith($"< {number} ", StringComparison.Ordinal) ||
            _scenario.Lines.Contains($"? {number} done");
    }

    /// <summary>Waits until every call has ended, or waits for something itself.</summary>
    private void Settle()
    {
        Activity.WaitUntilSettled();
        AggregateException? failure = _background.Find(call => call.Task.IsFaulted)?.Task.Exception;
        if (failure is not null)
            ExceptionDispatchInfo.Throw(failure.InnerException!);
    }

    private void Mount()
    {
        _host = SampleHost.Make(_files, _scenario.Tags.Contains("cached"), _scenario.Tags.Contains("sensitive"));
        int status = _host.MountEx("X:", 8);
        if (_scenario.Lines.Contains("! mount"))
            _transcript.Add($"! mount = {RecordedText.Status(status)}");
        if (status < 0)
            return;
        _calls = new NtCalls(_host);
        _files.Activity = _calls.Activity;
        _player = new CallPlayer(_calls, _transcript);
    }
}
