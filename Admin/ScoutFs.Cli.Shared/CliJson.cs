using System;
using System.CommandLine;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace ScoutFs.Cli.Shared;

/// <summary>Machine-readable output for <c>--json</c>.</summary>
/// <remarks>64-bit values are written as JSON numbers, which consumers must parse as integers.</remarks>
internal static class CliJson
{
    // The output is never embedded in HTML, so escape only what JSON requires.
    private static readonly JsonWriterOptions Indented =
        new() { Indented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static readonly JsonWriterOptions OneLine = Indented with { Indented = false };

    /// <summary>The option <c>--json</c>.</summary>
    /// <param name="description">The option's help text.</param>
    public static Option<bool> Option(string description) => new("--json") { Description = description };

    /// <summary>Writes one indented document and a line feed to standard output.</summary>
    public static void WriteDocument(CliConsole console, Action<Utf8JsonWriter> write) =>
        Write(console, Indented, write);

    /// <summary>Writes one value on a line of its own, for streams of values.</summary>
    public static void WriteLine(CliConsole console, Action<Utf8JsonWriter> write) =>
        Write(console, OneLine, write);

    /// <summary>Creates a single-line writer over a stream, which loops can reuse to avoid allocations.</summary>
    public static Utf8JsonWriter LineWriter(System.IO.Stream stream) => new(stream, OneLine);

    /// <summary>Creates an indenting writer over a stream.</summary>
    public static Utf8JsonWriter DocumentWriter(System.IO.Stream stream) => new(stream, Indented);

    private static void Write(CliConsole console, JsonWriterOptions options, Action<Utf8JsonWriter> write)
    {
        console.Output.Flush();
        using (var writer = new Utf8JsonWriter(console.OutputBytes, options))
            write(writer);
        console.OutputBytes.WriteByte((byte)'\n');
    }
}
