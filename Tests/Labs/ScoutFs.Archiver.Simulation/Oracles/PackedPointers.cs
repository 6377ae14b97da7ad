using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Oracles;

/// <summary>Reads the index of a tape store's cache as the manual describes it, without the archiver's code.</summary>
internal static class PackedPointers
{
    private const string Folder = "tape/runs/";

    private static readonly ConditionalWeakTable<SimObject, List<(string Key, string? Version, bool IsDead)>>
        Parsed = [];

    /// <summary>The current version of each key that has one there.</summary>
    public static Dictionary<string, string> Read(SimStore cache)
    {
        var manifest = cache.List(Folder).Where(one => !one.Key.EndsWith(".run", StringComparison.Ordinal))
            .OrderBy(one => one.Key.Length).LastOrDefault().Value;
        var records = (manifest is null ? [] : JsonElement.Parse(manifest.Stored).GetProperty("runs").EnumerateArray()
                .ToList())
            .SelectMany(run => cache[run.GetProperty("key").GetString()!] is { } stored
                ? Parsed.GetValue(stored, _ => Parse(stored.Stored, run))
                : []);
        return records.DistinctBy(record => record.Key)
            .Where(record => !record.IsDead || FindTombstone(cache, record.Version) is not null)
            .Select(record => (record.Key, Version: Follow(cache, record.Version)))
            .Where(record => record.Version is not null).ToDictionary(record => record.Key, record => record.Version!);
    }

    private static SimObject? FindTombstone(SimStore cache, string? version) =>
        version is null ? null : cache[$"tape/tombstones/{version[..6]}/{version}"];

    private static string? Follow(SimStore cache, string? version)
    {
        while (FindTombstone(cache, version) is { } tombstone)
        {
            string[] lines = Encoding.UTF8.GetString(tombstone.Stored).Split('\n');
            version = lines is [_, var successor, _] ? successor.Split(' ')[2] : null;
        }

        return version;
    }

    private static List<(string, string?, bool)> Parse(byte[] bytes, JsonElement run)
    {
        var root = run.GetProperty("root");
        var records = ReadBlock(bytes, root.GetProperty("offset").GetInt32(), root.GetProperty("bytes").GetInt32());
        for (int height = run.GetProperty("height").GetInt32(); height > 0; height--)
        {
            records = [.. records.SelectMany(child => ReadBlock(
                bytes,
                (int)BinaryPrimitives.ReadInt64BigEndian(child.Value),
                BinaryPrimitives.ReadInt32BigEndian(child.Value.AsSpan(8))))];
        }

        return [.. records.Where(record => record.Key[0] == 'v').Select(record =>
            FindLast(record.Value, "is_current") is { } current
                ? (record.Key, current, false)
                : (record.Key, FindLast(record.Value, "is_dead"), true))];

        static string? FindLast(byte[] value, string flag) =>
            JsonElement.Parse(value).GetProperty("versions").EnumerateArray()
                .Where(one => one.TryGetProperty(flag, out _))
                .Select(one => one.GetProperty("version").GetString()).Max(StringComparer.Ordinal);
    }

    private static List<(string Key, byte[] Value)> ReadBlock(byte[] bytes, int offset, int length)
    {
        using var reader =
            new BinaryReader(new DeflateStream(new MemoryStream(bytes, offset, length), CompressionMode.Decompress));
        return [.. Enumerable.Range(0, reader.Read7BitEncodedInt())
            .Select(_ => (reader.ReadString(), reader.ReadBytes(reader.Read7BitEncodedInt())))];
    }
}
