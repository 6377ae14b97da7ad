using System;
using System.Buffers;
using System.Text;
using System.Text.Json;

namespace ScoutFs.Archiver.Commands;

/// <summary>Prints JSON objects to standard output, one per line. Thread-safe.</summary>
internal static class JsonLines
{
    /// <summary>Prints one object.</summary>
    public static void Print(Action<Utf8JsonWriter> writeMembers)
    {
        var line = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(line))
        {
            writer.WriteStartObject();
            writeMembers(writer);
            writer.WriteEndObject();
        }

        Console.WriteLine(Encoding.UTF8.GetString(line.WrittenSpan));
    }
}
