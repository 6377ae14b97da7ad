using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using ScoutFs.Devices;

namespace ScoutFs.Integration.Tests.Devices;

/// <summary>Answers that a disk of Windows would give, byte for byte. It does not know any other question.</summary>
internal sealed class TestDiskAnswers : IDiskIoctls
{
    private const int InvalidFunction = 1;

    private readonly Dictionary<(uint Code, byte Property), byte[]> _answers = [];
    private readonly Dictionary<uint, int> _failures = [];

    /// <summary>Handles that are open on it.</summary>
    public int OpenCount { get; set; }

    public byte[] LastQuestion { get; private set; } = [];

    public TestDiskAnswers Online(bool isReadOnly = false) =>
        With(DiskProperties.GetAttributes, TestWindowsDisks.Attributes(isOffline: false, isReadOnly));

    public TestDiskAnswers With(uint code, byte[] answer, byte property = 0)
    {
        _answers[(code, property)] = answer;
        return this;
    }

    /// <summary>Fails a question with an error number of Windows.</summary>
    public TestDiskAnswers Failing(uint code, int error)
    {
        _failures[code] = error;
        return this;
    }

    public int Ask(uint code, ReadOnlySpan<byte> request, Span<byte> answer, out int replyBytes)
    {
        replyBytes = 0;
        LastQuestion = request.ToArray();
        if (_failures.TryGetValue(code, out int error))
            return error;
        if (!_answers.TryGetValue((code, request.Length > 0 ? request[0] : (byte)0), out byte[]? known))
            return InvalidFunction;
        known.CopyTo(answer);
        replyBytes = known.Length;
        return 0;
    }

    public void Dispose() => OpenCount--;
}

/// <summary>A machine with disks that are made of answers.</summary>
internal sealed class TestWindowsDisks : IWindowsDisks
{
    private readonly Dictionary<string, TestDiskAnswers> _things = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, string[]> _mountPoints = [];
    private readonly List<string> _disks = [];

    public int? SanPolicy { get; set; } = 2;

    public string WindowsDrive => @"C:\";

    /// <summary>Handles that nobody has closed.</summary>
    public int OpenCount => _things.Values.Distinct().Sum(thing => thing.OpenCount);

    /// <summary>Adds a disk of 1 TiB: offline, writable, nothing on it.</summary>
    public TestDiskAnswers AddDisk(int number, params byte[][] ids)
    {
        var disk = new TestDiskAnswers()
            .With(DiskProperties.GetNumber, Words(7, number, 0))
            .With(DiskProperties.QueryProperty, IdPage(ids), DiskProperties.IdPage)
            .With(
                DiskProperties.QueryProperty,
                Description("MSFT    ", "Virtual HD      ", " 0042 "),
                DiskProperties.Description)
            .With(DiskProperties.GetGeometry, [.. Words(1000, 0, 12, 255, 63, 512), .. Long(1L << 40)])
            .With(DiskProperties.GetAttributes, Attributes(isOffline: true, isReadOnly: false))
            .With(DiskProperties.GetLayout, Layout(kind: 2));
        string path = $@"\\?\scsi#disk&ven_msft#{number}#{{53f56307-b6bf-11d0-94f2-00a0c91efb8b}}";
        _disks.Add(path);
        _things[path] = disk;
        _things[WindowsDiskGuard.PathOf(number)] = disk;
        return disk;
    }

    /// <summary>Adds a volume that lies on disks.</summary>
    public void AddVolume(string name, string[] mountPoints, params int[] disks)
    {
        string volume = $@"\\?\Volume{{{name}}}\";
        var places = disks.SelectMany(disk => Words(disk, 0, 1 << 20, 0, 1 << 30, 0));
        byte[] extents = [.. Words(disks.Length, 0), .. places];
        _mountPoints[volume] = mountPoints;
        _things[volume.TrimEnd('\\')] = new TestDiskAnswers().With(DiskVolumes.GetExtents, extents);
    }

    public IReadOnlyList<string> FindDisks() => _disks;

    public IReadOnlyList<string> FindVolumes() => [.. _mountPoints.Keys];

    public IReadOnlyList<string> FindMountPoints(string volume) => _mountPoints[volume];

    public IDiskIoctls? TryOpen(string path)
    {
        if (!_things.TryGetValue(path, out var thing))
            return null;
        thing.OpenCount++;
        return thing;
    }

    /// <summary>One STORAGE_IDENTIFIER.</summary>
    /// <param name="codeSet">1 binary, 2 ASCII, 3 UTF-8.</param>
    /// <param name="type">1 vendor, 2 EUI-64, 3 NAA, 8 SCSI name.</param>
    /// <param name="association">0 the disk, 1 its port, 2 the array.</param>
    /// <param name="id">The id itself.</param>
    public static byte[] Id(int codeSet, int type, int association, byte[] id)
    {
        int padded = (16 + id.Length + 3) / 4 * 4;
        byte[] entry = new byte[padded];
        Words(codeSet, type, id.Length | (padded << 16), association).CopyTo(entry, 0);
        id.CopyTo(entry, 16);
        return entry;
    }

    public static byte[] Naa(string digits) => Id(1, 3, 0, Convert.FromHexString(digits));

    /// <summary>STORAGE_DEVICE_ID_DESCRIPTOR.</summary>
    public static byte[] IdPage(params byte[][] ids) =>
        [.. Words(13, 12 + ids.Sum(id => id.Length), ids.Length), .. ids.SelectMany(id => id)];

    /// <summary>STORAGE_DEVICE_DESCRIPTOR; null leaves a text out.</summary>
    public static byte[] Description(string vendor, string product, string? serial)
    {
        byte[] texts = Encoding.ASCII.GetBytes($"{vendor}\0{product}\0{serial}\0");
        const int TextsAt = 36;
        int productAt = TextsAt + vendor.Length + 1;
        int serialAt = serial is null ? 0 : productAt + product.Length + 1;
        return [.. Words(37, TextsAt + texts.Length, 0, TextsAt, productAt, 0, serialAt, 10, 0), .. texts];
    }

    /// <summary>GET_DISK_ATTRIBUTES.</summary>
    public static byte[] Attributes(bool isOffline, bool isReadOnly) =>
        Words(16, 0, (isOffline ? 1 : 0) | (isReadOnly ? 2 : 0), 0);

    /// <summary>DRIVE_LAYOUT_INFORMATION_EX.</summary>
    /// <param name="kind">0 MBR, 1 GPT, 2 none.</param>
    /// <param name="types">The first byte of each entry's type; in an MBR 0 is a free entry.</param>
    public static byte[] Layout(int kind, params byte[] types)
    {
        byte[] layout = new byte[48 + (144 * types.Length)];
        Words(kind, types.Length).CopyTo(layout, 0);
        for (int i = 0; i < types.Length; i++)
            layout[48 + (144 * i) + 32] = types[i];
        return layout;
    }

    public static byte[] Words(params int[] words)
    {
        byte[] bytes = new byte[words.Length * 4];
        for (int i = 0; i < words.Length; i++)
            BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(i * 4), words[i]);
        return bytes;
    }

    private static byte[] Long(long value) => Words((int)value, (int)(value >> 32));
}
