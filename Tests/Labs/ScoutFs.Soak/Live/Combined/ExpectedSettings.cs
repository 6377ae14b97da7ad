using System;
using System.Collections.Generic;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Devices;
using ScoutFs.Soak.Mounted;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline;
using ScoutFs.Volume.Offline.Read;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Soak.Live.Combined;

/// <summary>The settings of the volume, which may change only as an administrator has asked. Thread-safe.</summary>
/// <remarks>They are read from the metadata device, because a node may hide them, or remember one that is gone.
/// </remarks>
internal sealed class ExpectedSettings
{
    public const string Cluster = "trusted.scoutfs.cluster";
    public const string Revoked = "trusted.scoutfs.revoked";
    public const string Slots = "quorum slots";
    public const string Sizes = "device sizes";

    private const string Secret = "trusted.scoutfs.cluster_join";
    private const long CacheBytes = 4L << 20;
    private const int MostAttempts = 100;

    private readonly string _meta;
    private readonly Lock _lock = new();
    private readonly Dictionary<string, string> _expected;
    private readonly Dictionary<string, string> _requested = [];

    /// <summary>Expects the current values.</summary>
    public ExpectedSettings(string meta)
    {
        _meta = meta;
        _expected = Read();
    }

    /// <summary>The xattrs of the root directory that hold settings.</summary>
    public static IReadOnlyList<string> Xattrs { get; } =
    [
        Cluster, Secret, Revoked, "trusted.scoutfs.linux_nodes", "trusted.scoutfs.single_writer", "user.scoutfs.label",
        "user.scoutfs.id_map", "user.scoutfs.id_source", "user.scoutfs.name_map",
    ];

    /// <summary>The value of <see cref="Sizes"/> for these devices.</summary>
    public static string SizesOf(long metaBytes, long dataBytes) => $"data={dataBytes} meta={metaBytes}";

    /// <summary>Allows a change, until <see cref="IsChanged"/> finds it.</summary>
    /// <param name="name">The setting.</param>
    /// <param name="edit">Makes the new list of words from the old one.</param>
    public void Request(string name, Func<string[], IEnumerable<string>> edit)
    {
        lock (_lock)
            _requested[name] = Join(edit(_expected[name].Split(' ')));
    }

    /// <summary>Whether the requested change has been made.</summary>
    public bool IsChanged(string name)
    {
        lock (_lock)
        {
            Verify();
            return !_requested.ContainsKey(name);
        }
    }

    /// <summary>Compares all settings.</summary>
    public void Verify()
    {
        lock (_lock)
        {
            var found = Read();
            foreach (var (name, value) in found)
            {
                if (_requested.GetValueOrDefault(name) == value && _requested.Remove(name))
                    _expected[name] = value;
            }

            string[] faults = [.. found.Where(pair => pair.Value != _expected[pair.Key])
                .Select(pair => $"{pair.Key} is \"{pair.Value}\", not \"{_expected[pair.Key]}\"")];
            if (faults.Length > 0)
                throw new SoakFailure($"Settings have changed:\n  {string.Join("\n  ", faults)}");
        }
    }

    private static string Join(IEnumerable<string> words) => string.Join(' ', words.Order(StringComparer.Ordinal));

    private Dictionary<string, string> Read()
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
#pragma warning disable VSTHRD002 // The thread is the actor's own.
                return ReadAsync().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
            }
            catch (VolumeException) when (attempt < MostAttempts)
            {
                // A busy leader reuses the blocks that are being read.
                Thread.Sleep(100);
            }
        }
    }

    private async Task<Dictionary<string, string>> ReadAsync()
    {
        var opened = BlockDevices.Open(_meta, DeviceOpenOptions.ForReading);
        await using var meta = opened.Device ?? throw new VolumeException(opened.Error, opened.Message);
        using var volume = await OfflineVolume.OpenAsync(meta, data: null, CacheBytes, CancellationToken.None);
        using var reader = new VolumeReader(volume);
        var values = new Dictionary<string, string>
        {
            [Slots] = Join(QuorumSlot.Of(volume.Super.QuorumConfig).Select(static slot => slot.AddressText)),
            [Sizes] = SizesOf(
                (long)volume.Super.TotalMetaBlocks.Value * FormatConstants.LargeBlockBytes,
                (long)volume.Super.TotalDataBlocks.Value * FormatConstants.SmallBlockBytes),
        };
        foreach (string name in Xattrs)
        {
            byte[]? value = await reader.FindXattrAsync(
                FormatConstants.RootIno, Encoding.ASCII.GetBytes(name), CancellationToken.None);
            values[name] = value is null ? "missing"
                : name == Secret ? Convert.ToHexString(SHA256.HashData(value), 0, 8)
                : Join(Encoding.UTF8.GetString(value).Split([',', ' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
        }

        return values;
    }
}
