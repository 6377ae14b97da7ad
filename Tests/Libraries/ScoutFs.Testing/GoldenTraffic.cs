using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.IO.Compression;
using System.Linq;

namespace ScoutFs.Testing;

/// <summary>A message that one machine of a Linux cluster sent to another; see Tests/Golden/README.md.</summary>
/// <param name="Second">When it passed, in seconds of the recording.</param>
/// <param name="From">Address and port of the sender.</param>
/// <param name="To">Address and port of the receiver.</param>
/// <param name="Text">What Linux's own decoder said about it, beginning with the kind of message.</param>
/// <param name="Bytes">A whole datagram, or a whole frame with its payload.</param>
public sealed record GoldenMessage(double Second, string From, string To, string Text, byte[] Bytes)
{
    /// <summary>It came by UDP: a message between voters.</summary>
    public bool IsDatagram { get; init; }

    /// <summary>A number of <see cref="Text"/>, by its name.</summary>
    public ulong NumberOf(string field)
    {
        string[] words = Text.Split(' ');
        return ulong.Parse(words[Array.IndexOf(words, field) + 1], CultureInfo.InvariantCulture);
    }
}

/// <summary>Traffic between Linux nodes on separate machines.</summary>
public static class GoldenTraffic
{
    /// <summary>Names of all recordings.</summary>
    public static IReadOnlyList<string> Names { get; } = ["a", "b", "c", "d", "e", "f", "g", "h", "x"];

    /// <summary>Reads the messages of a recording whose bytes were kept, in order of time.</summary>
    public static IReadOnlyList<GoldenMessage> Read(string name)
    {
        using var packed = File.OpenRead(Path.Combine(AppContext.BaseDirectory, "Golden", $"wire-{name}.txt.br"));
        using var brotli = new BrotliStream(packed, CompressionMode.Decompress);
        using var reader = new StreamReader(brotli);
        var messages = new List<GoldenMessage>();
        while (reader.ReadLine() is { } line)
        {
            if (TryParse(line) is { } message)
                messages.Add(message);
        }

        return messages;
    }

    // "  1.3862 UDP:10.77.0.1:19700>10.77.0.2:19700 HEARTBEAT ver 0 term 1 from 0 n 1 raw 7216..."
    private static GoldenMessage? TryParse(string line)
    {
        string[] parts = line.Split(' ', 3, StringSplitOptions.RemoveEmptyEntries);
        bool isDatagram = parts[1].StartsWith("UDP:", StringComparison.Ordinal);
        string[] text = parts[2].Split(isDatagram ? " raw " : " RAW ");
        if (text.Length < 2 || text[1].Length == 0)
            return null;
        string[] ends = parts[1][4..].Split('>');
        return new GoldenMessage(
            double.Parse(parts[0], CultureInfo.InvariantCulture),
            ends[0],
            ends[1],
            text[0],
            Convert.FromHexString(text[1].Trim().Split(' ').First()))
        {
            IsDatagram = isDatagram,
        };
    }
}
