using System;
using System.Collections.Generic;
using System.Text;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Offline.Read;

namespace ScoutFs.Cli.Archive;

/// <summary>Standard output of a scoutfs(8) command: text in the Linux format, or one JSON object per line.</summary>
/// <remarks>Names are written as raw bytes for scripts, and escaped on a terminal. Output is buffered because lists can
/// be long; disposing flushes it.</remarks>
internal sealed class ArchiveOutput(CliConsole console, bool isJson) : IDisposable
{
    private const int PieceBytes = 1 << 16;

    private readonly StringBuilder _text = new();
    private readonly JsonLine _json = new();

    /// <summary>Whether the output is JSON.</summary>
    public bool IsJson => isJson;

    /// <summary>Prints a line.</summary>
    public void Print(string line)
    {
        if (console.IsOutputTerminal && NameText.TryEncode(line, out byte[] bytes))
            line = NameText.Printable(bytes);
        _ = _text.Append(line).Append('\n');
        if (_text.Length >= PieceBytes)
            Flush();
    }

    /// <summary>Prints a JSON object.</summary>
    /// <param name="write">Writes its members.</param>
    public void PrintObject(Action<JsonLine> write)
    {
        _json.BeginObject();
        write(_json);
        _json.EndObject();
        _json.EndLine();
        if (_json.WrittenBytes >= PieceBytes)
            Flush();
    }

    /// <summary>Prints a JSON object of numbers and text.</summary>
    /// <param name="members">Names with values, each a <see cref="ulong"/> or a string.</param>
    public void PrintObject(IEnumerable<(string Name, object Value)> members) => PrintObject(json =>
    {
        foreach (var (name, value) in members)
        {
            if (value is ulong number)
                json.Member(name, number);
            else
                json.Member(name, (string)value);
        }
    });

    /// <summary>Prints a list entry as text or JSON.</summary>
    /// <param name="line">Formats its text line.</param>
    /// <param name="write">Writes the members of its JSON object.</param>
    public void PrintEntry(Func<string> line, Action<JsonLine> write)
    {
        if (isJson)
            PrintObject(write);
        else
            Print(line());
    }

    /// <inheritdoc/>
    public void Dispose() => Flush();

    private void Flush()
    {
        console.Output.Flush();
        if (NameText.TryEncode(_text.ToString(), out byte[] bytes))
            console.OutputBytes.Write(bytes);
        console.OutputBytes.Write(_json.Written.Span);
        _ = _text.Clear();
        _json.Clear();
    }
}
