using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Oracles;

/// <summary>Reads a store as "Recover a file by hand" in docs/reference/archive-layout.md says, without the archiver's
/// code. A damaged catalogue part, index, map or forward counts as lost.</summary>
internal static class ManualRecovery
{
    private static readonly ConditionalWeakTable<SimObject, Line[]> Parsed = [];

    public static bool IsPart(string key) => key.Contains("/catalogue/", StringComparison.Ordinal);

    public static bool IsFileData(string key) => key.Split('/') is ["volumes", _, "contents", ..];

    public static bool IsContainer(string key) => key.EndsWith(".tar", StringComparison.Ordinal);

    /// <summary>The volume number in a key below "volumes/".</summary>
    public static string NumberOf(string key) => key.Substring("volumes/".Length, 16);

    public static Copy CopyOf(CopyRecord copy) => new(copy.Key, (int)copy.Offset, copy.Sha256, copy.IsMapped);

    /// <summary>The records of all catalogues that have a copy and are not canceled.</summary>
    public static List<(string Part, Line Line)> ListRecords(SimStore store)
    {
        var lines = store.Objects.Where(entry => IsPart(entry.Key))
            .SelectMany(entry => Read(entry.Value), (entry, line) => (Part: entry.Key, Line: line))
            .ToList();
        var canceled = lines.Where(one => one.Line.IsExpired)
            .Select(one => (NumberOf(one.Part), one.Line with { IsExpired = false }))
            .ToHashSet();
        if (canceled.Count > 0)
            _ = lines.RemoveAll(one => one.Line.IsExpired || canceled.Contains((NumberOf(one.Part), one.Line)));
        return lines;
    }

    /// <summary>The key of the object that has a copy's data intact; null: the store has none.</summary>
    public static string? Locate(SimStore store, Copy copy, Content content)
    {
        if (store.SearchTapes is { } search)
            return search(content);
        store = store.Data;
        if (copy.Offset == 0)
        {
            bool hasMap = !copy.IsMapped || store[copy.Key + ".map"] is { DamagedAt: null };
            return hasMap && Has(copy.Key, 0) ? copy.Key : null;
        }

        if (Has(copy.Key, copy.Offset))
            return copy.Key;
        string forward = copy.Key[..^".0.tar".Length].Replace("contents/tar/", "forwards/", StringComparison.Ordinal);
        return FindMember(copy.Key) ?? (store[forward] is { DamagedAt: null } merged
            ? FindMember(Encoding.UTF8.GetString(merged.Bytes).Trim())
            : null);

        string? FindMember(string container)
        {
            foreach (var (key, tar) in store.List(container[..^"0.tar".Length]))
            {
                // Only a damaged tar file needs its index.
                if (tar.DamagedAt is null && tar.Bytes.AsSpan().IndexOf(content.Bytes) >= 0)
                    return key;
                string index = key[..^"tar".Length].Replace("contents/tar/", "indexes/", StringComparison.Ordinal);
                if (store[index + "jsonl.gz"] is { } members
                    && Read(members).Any(member => member.Copy.Sha256 == copy.Sha256 && Has(key, member.Copy.Offset)))
                    return key;
            }

            return null;
        }

        bool Has(string key, int offset) => store[key] is { } found && offset <= found.Bytes.Length
            && (found.Bytes.AsSpan(offset).StartsWith(content.Packed)
                || found.Bytes.AsSpan(offset).StartsWith(content.Bytes));
    }

    /// <summary>The lines of a catalogue part or a container's index that describe file data.</summary>
    public static Line[] Read(SimObject gzip) => gzip.DamagedAt is null ? Parsed.GetValue(gzip, Parse) : [];

    private static Line[] Parse(SimObject gzip)
    {
        var lines = new List<Line>();
        using var text = new StreamReader(new GZipStream(new MemoryStream(gzip.Bytes), CompressionMode.Decompress));
        while (text.ReadLine() is { } line)
        {
            if (!line.Contains("\"sha256\"", StringComparison.Ordinal))
                continue;
            using var json = JsonDocument.Parse(line);
            var root = json.RootElement;
            var copy = Find(root, "copy") ?? root;
            lines.Add(new Line(
                root.GetProperty("ino").GetUInt64(),
                Find(root, "seq")?.GetUInt64() ?? 0,
                Find(root, "time")?.GetInt64() ?? 0,
                Find(copy, "version")?.GetUInt64() ?? 0,
                new Copy(
                    (Find(copy, "key") ?? Find(copy, "container"))?.GetString() ?? "",
                    Find(copy, "offset")?.GetInt32() ?? 0,
                    copy.GetProperty("sha256").GetString()!,
                    Find(copy, "mapped") is not null),
                Find(root, "expired") is not null));
        }

        return [.. lines];
    }

    private static JsonElement? Find(JsonElement json, string name) =>
        json.TryGetProperty(name, out var value) ? value : null;

    internal sealed record Copy(string Key, int Offset, string Sha256, bool IsMapped);

    internal sealed record Line(ulong Ino, ulong Seq, long Time, ulong Version, Copy Copy, bool IsExpired);
}
