using System;
using System.Collections.Generic;
using System.Formats.Tar;
using System.IO;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using ScoutFs.Archiver.Simulation.Devices;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Oracles;

/// <summary>The blocks between two file marks, read as a tar file without the archiver's code.</summary>
internal sealed class TapeFile
{
    private const int BlockBytes = 256 << 10;

    // By its last block, which no other file has.
    private static readonly ConditionalWeakTable<TapeObject, TapeFile> Parsed = [];

    private TapeFile(List<TapeObject> blocks, Site site)
    {
        Blocks = blocks;
        Dictionary<(string Sha256, string Key), string> versions = [];
        foreach (var (key, bytes, end) in ReadEntries())
        {
            if (key == "scoutfs-tape/header.json")
            {
                ReadHeader(bytes);
            }
            else if (key == "scoutfs-tape/index")
            {
                var lines = Encoding.UTF8.GetString(bytes).Split('\n').Select(line => line.Split(' ', 4));
                foreach (string[] words in lines.Where(words => words.Length == 4))
                    versions[(words[0], words[3])] = words[2];
            }
            else if (versions.TryGetValue((Convert.ToHexStringLower(SHA256.HashData(bytes)), key), out string? version))
            {
                var range = blocks[((end - bytes.Length) / BlockBytes)..((end + BlockBytes - 1) / BlockBytes)];
                Members.Add(new(key, version, new SimObject(bytes, -1) { Bytes = Decrypt(site, key, bytes) }, range));
            }
        }
    }

    public List<TapeObject> Blocks { get; }

    /// <summary>The name of its store; null: it has no header.</summary>
    public string? Store { get; private set; }

    public long Sequence { get; private set; }

    /// <summary>Those that match their lines in the index.</summary>
    public List<Member> Members { get; } = [];

    /// <summary>The files of a cartridge that have blocks, including a last one without a file mark.</summary>
    public static IEnumerable<TapeFile> List(SimCartridge cartridge, Site site)
    {
        var objects = cartridge.Objects;
        for (int start = 0, end = 0; end <= objects.Count; end++)
        {
            if (end < objects.Count && !objects[end].IsFileMark)
                continue;
            if (end > start)
                yield return Parsed.GetValue(objects[end - 1], _ => new TapeFile(objects[start..end], site));
            start = end + 1;
        }
    }

    private byte[] Decrypt(Site site, string key, byte[] bytes)
    {
        if (site.Media.FirstOrDefault(one => one.Name == Store) is not { IsEncrypted: true } cache
            || !key.StartsWith("volumes/", StringComparison.Ordinal))
            return bytes;
        byte[]? plain = ManualDecryption.TryRead(bytes, site.Secrets.Files[SimSecrets.PathOf(Store!)]);

        // The mover has no key, so it cannot tell that an object has decayed in the cache.
        if (plain is null && !cache.History.Select(change => change.Before).Append(cache[key])
            .Any(one => one?.DamagedAt is not null && one.Stored.SequenceEqual(bytes)))
            site.Scheduler.Fail("an object on tape is not encrypted with the store's key", key);
        return plain ?? [];
    }

    private void ReadHeader(byte[] bytes)
    {
        try
        {
            var header = JsonElement.Parse(bytes);
            Sequence = header.GetProperty("sequence").GetInt64();
            Store = header.GetProperty("label").GetProperty("store_name").GetString();
        }
        catch (Exception exception) when (exception is JsonException or KeyNotFoundException or FormatException)
        {
            // A file with a corrupt header belongs to no store.
        }
    }

    private List<(string Key, byte[] Bytes, int End)> ReadEntries()
    {
        // Of the last block's zeros, only those that may belong to a member are needed.
        int lastBytes = Math.Min(Blocks[^1].Length, Blocks[^1].UsedBytes + (16 << 10));
        byte[] image = new byte[((Blocks.Count - 1) * BlockBytes) + lastBytes];
        foreach (var (at, block) in Blocks.Index())
            block.CopyTo(image.AsSpan(at * BlockBytes, block.UsedBytes));
        List<(string, byte[], int)> entries = [];
        try
        {
            using var tar = new TarReader(new MemoryStream(image));
            while (tar.GetNextEntry() is { } entry && entry.DataOffset + entry.Length is var end && end <= image.Length)
                entries.Add((entry.Name, image[(int)entry.DataOffset..(int)end], (int)end));
        }
        catch (Exception exception) when (exception is IOException or InvalidDataException or FormatException)
        {
            // The members before a tear or a corrupt header count.
        }

        return entries;
    }

    /// <summary>An object of the store, and the blocks that have it.</summary>
    internal sealed record Member(string Key, string Version, SimObject Object, List<TapeObject> Blocks)
    {
        private readonly Dictionary<Content, bool> _searched = [];

        public bool HasData { get; } = ManualRecovery.IsFileData(Key);

        public bool Has(Content content)
        {
            if (Object.Bytes.Length < 1024)
                return HasData && Object.Bytes.AsSpan().StartsWith(content.Bytes);
            if (!_searched.TryGetValue(content, out bool has) && HasData)
            {
                var bytes = Object.Bytes.AsSpan();
                _searched[content] = has = bytes.IndexOf(content.Packed) >= 0 || bytes.IndexOf(content.Bytes) >= 0;
            }

            return has;
        }
    }
}
