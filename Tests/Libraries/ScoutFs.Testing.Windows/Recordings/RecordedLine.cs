using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;

namespace ScoutFs.Testing.Windows.Recordings;

/// <summary>The words of a line that says what to do: a verb, bare words, and values by name.</summary>
internal sealed class RecordedLine
{
    private readonly Dictionary<string, string> _values = [];
    private readonly List<(string Name, string Value)> _all = [];

    public RecordedLine(string text)
    {
        List<string> words = [];
        foreach (string word in text.Split(' '))
        {
            int equals = word.IndexOf('=', StringComparison.Ordinal);
            if (equals <= 0)
            {
                words.Add(word);
                continue;
            }

            _values[word[..equals]] = word[(equals + 1)..];
            _all.Add((word[..equals], word[(equals + 1)..]));
        }

        Words = words;
    }

    public IReadOnlyList<string> Words { get; }

    public string this[string name] => _values[name];

    public bool Has(string name) => _values.ContainsKey(name);

    /// <summary>A text; null where the line says null, or does not name it.</summary>
    public string? Text(string name) => Has(name) ? RecordedText.ParseText(this[name]) : null;

    public bool Flag(string name) => this[name] == "true";

    /// <summary>A decimal or hexadecimal number; 0 where the line does not name it.</summary>
    public long Number(string name)
    {
        string text = _values.GetValueOrDefault(name, "0");
        return text.StartsWith("0x", StringComparison.Ordinal)
            ? long.Parse(text.AsSpan(2), NumberStyles.HexNumber, CultureInfo.InvariantCulture)
            : long.Parse(text, CultureInfo.InvariantCulture);
    }

    public long Time(string name) => RecordedText.ParseTime(this[name]);

    /// <summary>Extended attributes, "one:1|two:22", also where the line names them several times.</summary>
    public IEnumerable<(string Name, byte[] Value)> Attributes(string name)
        => _all.Where(value => value.Name == name).SelectMany(value => value.Value.Split('|')).Select(text =>
        {
            int colon = text.LastIndexOf(':');
            return (RecordedText.ParseText(text[..colon])!, RecordedText.ParseData(text[(colon + 1)..]));
        });
}
