using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;

namespace ScoutFs.Testing.Windows.Crashes;

/// <summary>A moment at which the power goes.</summary>
/// <param name="Durable">State that must be there, or a later one.</param>
/// <param name="Last">State that the request under way leads to.</param>
/// <param name="Written">Files whose contents must be as in a state, or a later one: by inode.</param>
internal sealed record CrashMoment(int Durable, int Last, Dictionary<ulong, int> Written);

/// <summary>Every state of a volume since it was mounted, and what a crash may leave of them.</summary>
internal sealed class TreeHistory
{
    private readonly List<State> _states = [];
    private readonly Dictionary<ulong, int> _written = [];
    private int _durable;

    private sealed record State(string Request, Dictionary<string, SeenFile> Files);

    /// <summary>This moment.</summary>
    public CrashMoment Now => new(_durable, _states.Count, new Dictionary<ulong, int>(_written));

    /// <summary>A request has ended.</summary>
    /// <param name="request">What it was, for messages.</param>
    /// <param name="files">All files as they are now.</param>
    public void Add(string request, Dictionary<string, SeenFile> files) => _states.Add(new State(request, files));

    /// <summary>Everything up to now must survive.</summary>
    public void Flush() => _durable = _states.Count - 1;

    /// <summary>The contents of a file must survive, as they are now.</summary>
    public void FlushContents(ulong ino) => _written[ino] = _states.Count - 1;

    /// <summary>Judges what a crash has left.</summary>
    /// <param name="found">All files.</param>
    /// <param name="moment">When it came.</param>
    /// <param name="isLast">Whether no request was lost that had ended.</param>
    /// <returns>What is wrong, or null.</returns>
    public string? Judge(Dictionary<string, SeenFile> found, CrashMoment moment, out bool isLast)
    {
        int last = Math.Min(moment.Last, _states.Count - 1);
        int nearest = last;
        List<string>? least = null;
        for (int i = last; i >= moment.Durable; i--)
        {
            var differences = Differences(i, last, found);
            if (least is null || differences.Count < least.Count)
                (nearest, least) = (i, differences);
            if (differences.Count == 0)
                break;
        }

        isLast = nearest >= moment.Last - 1;
        if (least!.Count == 0)
            return JudgeWritten(found, moment, nearest, last);
        var requests = _states.GetRange(nearest, Math.Min(3, _states.Count - nearest)).Select(state => state.Request);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"The volume is as after no request from {moment.Durable}, which was flushed, to {last}. Nearest is "
            + $"{nearest} ({string.Join("; then ", requests)}), but {string.Join("; ", least.Take(6))}");
    }

    private List<string> Differences(int number, int last, Dictionary<string, SeenFile> found)
    {
        var files = _states[number].Files;
        var differences = found.Keys.Except(files.Keys).Select(path => $"{path} should not be there").ToList();
        foreach (var (path, file) in files)
        {
            if (!found.TryGetValue(path, out var other))
            {
                differences.Add($"{path} is missing");
                continue;
            }

            var parts = file.DifferentParts(other, Before(file.Ino, number));
            differences.AddRange(parts.Select(part => $"{path}: {part}"));
            if (file.OlderContents(other, Later(file.Ino, number, last)) is >= 0 and int at)
                differences.Add(string.Create(CultureInfo.InvariantCulture, $"{path}: other contents at {at}"));
        }

        return differences;
    }

    // Contents that were written through are there, also where times and everything else are older.
    private string? JudgeWritten(Dictionary<string, SeenFile> found, CrashMoment moment, int survived, int last)
    {
        foreach (var (path, file) in found)
        {
            if (!moment.Written.TryGetValue(file.Ino, out int number) || number <= survived)
                continue;
            var written = _states[number].Files.Values.FirstOrDefault(other => other.Ino == file.Ino);
            if (written?.OlderContents(file, Later(file.Ino, number, last)) is >= 0 and int at)
            {
                return string.Create(
                    CultureInfo.InvariantCulture,
                    $"{path}: the contents at {at} are older than those that were written through by request "
                    + $"{number} ({_states[number].Request})");
            }
        }

        return null;
    }

    private SeenFile? Before(ulong ino, int number) => number == 0
        ? null
        : _states[number - 1].Files.Values.FirstOrDefault(file => file.Ino == ino);

    private IEnumerable<SeenFile> Later(ulong ino, int number, int last)
    {
        for (int i = number + 1; i <= last; i++)
        {
            foreach (var file in _states[i].Files.Values)
            {
                if (file.Ino == ino)
                    yield return file;
            }
        }
    }
}
