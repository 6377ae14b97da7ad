using System;
using System.IO;
using System.Text.Json;
using System.Threading;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Cli.Bridge;

/// <summary>Writes responses as JSON lines. Thread-safe.</summary>
/// <param name="stream">The destination.</param>
internal sealed class BridgeOutput(Stream stream)
{
    private readonly Lock _lock = new();

    /// <summary>Writes an object.</summary>
    public void Write(Action<Utf8JsonWriter> writeMembers)
    {
        lock (_lock)
        {
            using (var writer = CliJson.LineWriter(stream))
            {
                writer.WriteStartObject();
                writeMembers(writer);
                writer.WriteEndObject();
            }

            stream.WriteByte((byte)'\n');
            stream.Flush();
        }
    }

    /// <summary>Writes an informational message for the user.</summary>
    public void Note(string text) => Write(writer => writer.WriteString("note", text));

    /// <summary>Writes the progress of work whose total is unknown.</summary>
    public void Progress(string phase) => Write(writer =>
    {
        writer.WriteStartObject("progress");
        writer.WriteString("phase", phase);
        writer.WriteEndObject();
    });

    /// <summary>Writes the error that ends a request.</summary>
    /// <param name="id">Stable identifier of the kind of failure.</param>
    /// <param name="message">The error message, in full sentences.</param>
    public void Fail(string id, string message) => Write(writer =>
    {
        writer.WriteString("error", message);
        writer.WriteString("id", id);
    });
}
