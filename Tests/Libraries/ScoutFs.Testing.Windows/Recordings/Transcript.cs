using System;
using System.Collections.Generic;
using System.Linq;

namespace ScoutFs.Testing.Windows.Recordings;

/// <summary>
/// What happens, line by line. Close comes whenever it likes: its lines are held back until a call has ended, and
/// written in the order of the opens.
/// </summary>
internal sealed class Transcript
{
    private readonly List<string> _lines = [];
    private readonly SortedDictionary<int, string> _closes = [];

    public void Add(string line)
    {
        lock (_lines)
            _lines.Add(line);
    }

    public void AddClose(int openNumber, string line)
    {
        lock (_lines)
            _closes[openNumber] = line;
    }

    public void WriteCloses()
    {
        lock (_lines)
        {
            _lines.AddRange(_closes.Values);
            _closes.Clear();
        }
    }

    /// <summary>How many lines there are.</summary>
    public int Mark()
    {
        lock (_lines)
            return _lines.Count;
    }

    /// <summary>
    /// What several threads did since a mark has no order: what was done to the volume stays in front, the rest is
    /// sorted.
    /// </summary>
    public void SortSince(int mark)
    {
        lock (_lines)
        {
            List<string> part = _lines[mark..];
            _lines.RemoveRange(mark, part.Count);
            _lines.AddRange(part.Where(line => line[0] == '!'));
            _lines.Add("% any order");
            _lines.AddRange(part.Where(line => line[0] != '!').Order(StringComparer.Ordinal));
            _lines.Add("% end");
        }
    }

    public List<string> Take()
    {
        lock (_lines)
            return [.. _lines];
    }
}
