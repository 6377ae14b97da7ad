using System;
using System.Globalization;
using System.Linq;
using Fsp.Interop;
using ScoutFs.Testing.Windows.Recordings;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Sample;

namespace ScoutFs.WinFsp.Recordings;

/// <summary>What scenarios do to the file system, its host and the caller.</summary>
internal sealed partial class ScenarioPlayer
{
    private static readonly string[] ResultsOfMounting = ["! mount = ", "! unmount = "];

    private LateAnswer? _lastAnswered;

    private void PlayDirective(string text, int at)
    {
        if (ResultsOfMounting.Any(result => text.StartsWith(result, StringComparison.Ordinal)))
            return;
        var line = new RecordedLine(text);
        string verb = line.Words[1];
        if (verb is not ("notify" or "notifybegin" or "notifyend" or "privilege"))
            _transcript.Add(text);
        switch (verb)
        {
            case "answer" or "throw" or "pend" or "hold" or "short" or "normalized":
                lock (_files.Deviations)
                    _files.Deviations.Add(ReadDeviation(verb, line));
                break;
            case "release":
                _files.Deviations.Last(
                    deviation => deviation.IsHeld && deviation.Callback == line["callback"]).Release();
                break;
            case "respond":
                Respond(line, at);
                break;
            case "behind":
                ChangeBehind(line);
                break;
            case "mount":
                Mount();
                break;
            case "unmount":
                _host!.Unmount();
                _transcript.Add("! unmount = returned");
                break;
            case "watch":
                _player!.Watch(line);
                break;
            case "privileges":
                _player!.Limit((uint)line.Number("mask"));
                break;
            case "privilege":
                _player!.Enable(line.Words[2], line.Flag("enabled"));
                _transcript.Add($"! privilege {line.Words[2]} enabled={line["enabled"]} = SUCCESS");
                break;
            default:
                Notify(verb, line);
                break;
        }
    }

    private static Deviation ReadDeviation(string verb, RecordedLine line) => new()
    {
        Callback = line["callback"],
        Name = line.Text("name"),
        Times = (int)line.Number("times"),
        Skip = (int)line.Number("skip"),
        Status = verb == "answer" ? RecordedText.ParseStatus(line["status"]) : null,
        Throws = verb == "throw",
        AnswersLater = verb == "pend",
        IsHeld = verb == "hold",
        NormalizedName = line.Text("normalized"),
        Length = verb == "short" ? (uint)line.Number("bytes") : null,
    };

    /// <summary>Answers the request of the call that the recording lets return next.</summary>
    private void Respond(RecordedLine line, int at)
    {
        int status = RecordedText.ParseStatus(line["status"]);
        uint bytes = (uint)line.Number("bytes");
        if (line.Has("hint"))
        {
            _host!.SendReadResponse((ulong)line.Number("hint"), status, bytes);
            return;
        }

        LateAnswer? late = null;
        lock (_files.LateAnswers)
        {
            string[] returns = [.. _scenario.Lines.Skip(at).Where(next => next[0] == '<')];
            late = returns.Select(next => int.Parse(next.Split(' ')[1], CultureInfo.InvariantCulture))
                .Select(number => _files.LateAnswers.Find(each => each.CallNumber == number))
                .FirstOrDefault(each => each is not null);
            if (late is not null)
                _files.LateAnswers.Remove(late);
        }

        if (late is null)
        {
            _files.SendAgain(_lastAnswered!, status, bytes, default);
            return;
        }

        _lastAnswered = late;
        _files.NtResult(late, status, bytes);
    }

    private void Notify(string verb, RecordedLine line)
    {
        if (verb == "notifybegin")
        {
            int begun = _host!.NotifyBegin((uint)line.Number("timeout"));
            _transcript.Add($"! notifybegin timeout={line["timeout"]} = {RecordedText.Status(begun)}");
            return;
        }

        if (verb == "notifyend")
        {
            _transcript.Add($"! notifyend = {RecordedText.Status(_host!.NotifyEnd())}");
            return;
        }

        // Of a notification without a session the recording does not tell the contents.
        if (line.Words.Count > 2 && line.Words[2] == "alone")
        {
            int alone = _host!.Notify(
            [
                new NotifyInfo
                {
                    FileName = @"\dir\one.txt",
                    Action = NotifyAction.Modified,
                    Filter = NotifyFilter.ChangeLastWrite,
                },
            ]);
            _transcript.Add($"! notify alone = {RecordedText.Status(alone)}");
            return;
        }

        NotifyInfo[] changes =
        [
            .. line["name"].Split('|').Zip(line["action"].Split('|'), (name, action) => new NotifyInfo
            {
                FileName = RecordedText.ParseText(name)!,
                Action = Enum.Parse<NotifyAction>(action),
                Filter = (NotifyFilter)line.Number("filter"),
            }),
        ];
        int begin = _host!.NotifyBegin(1000);
        int notify = _host.Notify(changes);
        int end = _host.NotifyEnd();
        _transcript.Add(
            $"! notify name={line["name"]} action={line["action"]} filter={line["filter"]} " +
            $"begin={RecordedText.Status(begin)} notify={RecordedText.Status(notify)} end={RecordedText.Status(end)}");
    }

    /// <summary>Changes the files without anybody hearing of it.</summary>
    private void ChangeBehind(RecordedLine line)
    {
        string path = line.Text("name")!;
        int count = line.Has("count") ? (int)line.Number("count") : 1;
        switch (line.Words[2])
        {
            case "create":
                foreach (string each in Numbered(path, count))
                    Add(each, isDirectory: false).Resize((ulong)line.Number("size"));
                break;
            case "directory":
                Add(path, isDirectory: true);
                break;
            case "remove":
                foreach (string each in Numbered(path, count))
                    _tree.FindParent(each, out string name, out _)!.Children.Remove(name);
                break;
            case "size":
                _tree.Find(path, out _)!.Resize((ulong)line.Number("size"));
                break;
            case "stream":
                string[] parts = path.Split(':');
                _tree.AddStream(_tree.Find(parts[0], out _)!, parts[1], RecordedText.ParseData(line["data"]));
                break;
            case "ea":
                foreach ((string name, byte[] value) in line.Attributes("ea"))
                    _tree.Find(path, out _)!.Eas[name] = (value, line.Flag("need"));
                break;
            case "security":
                string sddl = line.Text("sd")!;
                _tree.Find(path, out _)!.Security = sddl.Length == 0 ? [] : Sddl.Parse(sddl).ToBytes();
                break;
            default:
                throw new InvalidOperationException($"No such change: {line.Words[2]}");
        }
    }

    private SampleFile Add(string path, bool isDirectory)
    {
        const uint ArchiveAttribute = 0x20;
        const uint DirectoryAttribute = 0x10;
        SampleFile parent = _tree.FindParent(path, out string name, out _)!;
        return _tree.Add(
            parent, name, isDirectory, isDirectory ? DirectoryAttribute : ArchiveAttribute, (ulong)RecordedText.T0);
    }

    /// <summary>Names with consecutive numbers of four digits, from the one in the path on.</summary>
    private static string[] Numbered(string path, int count)
    {
        if (count == 1)
            return [path];
        int at = path.LastIndexOf('.') - 4;
        int first = int.Parse(path.AsSpan(at, 4), CultureInfo.InvariantCulture);
        return [.. Enumerable.Range(first, count).Select(number => $"{path[..at]}{number:d4}{path[(at + 4)..]}")];
    }
}
