using System;
using System.IO;
using System.Text;

namespace ScoutFs.Cli.Bridge;

/// <summary>Splits a command's standard error into lines. Thread-safe.</summary>
/// <param name="take">Receives each line without its terminator.</param>
internal sealed class BridgeNotes(Action<string> take) : TextWriter
{
    private readonly StringBuilder _line = new();

    /// <inheritdoc/>
    public override Encoding Encoding => Encoding.UTF8;

    /// <inheritdoc/>
    public override void Write(char value)
    {
        string line;
        lock (_line)
        {
            if (value != '\n')
            {
                _ = _line.Append(value);
                return;
            }

            line = _line.ToString().TrimEnd('\r');
            _ = _line.Clear();
        }

        if (line.Length > 0)
            take(line);
    }
}
