using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Tape.Devices;

/// <summary>Identifies drives and changers. It sends only INQUIRY, which disturbs no other user of a device.</summary>
public static class DeviceFinder
{
    /// <summary>Identifies each path, and reports those that fail to <paramref name="warn"/>.</summary>
    public static async Task<IReadOnlyList<DeviceIdentity>> DiscoverAsync(
        IScsiBus bus, IEnumerable<string> paths, Action<string> warn)
    {
        List<DeviceIdentity> found = [];
        foreach (string path in paths)
        {
            try
            {
                using var device = await bus.OpenAsync(path, isExclusive: false);
                found.Add(await IdentifyAsync(device, path));
            }
            catch (TapeException error)
            {
                warn(error.Message);
            }
        }

        return found;
    }

    /// <summary>Opens a drive exclusively, or a changer for shared use.</summary>
    /// <exception cref="TapeException">It is absent, in use or of another type.</exception>
    public static async Task<(IScsiDevice Device, DeviceIdentity Identity)> OpenAsync(
        IScsiBus bus, string pathOrSerial, bool isChanger)
    {
        bool isPath = IsPath(bus, pathOrSerial);
        string path = isPath ? pathOrSerial : await FindAsync(bus, pathOrSerial, isChanger);
        var device = await bus.OpenAsync(path, isExclusive: !isChanger);
        try
        {
            var identity = await IdentifyAsync(device, path);
            if (identity.IsChanger != isChanger)
                throw Failure(TapeFault.Refused, $"{path} is a {NameOf(!isChanger)}, not a {NameOf(isChanger)}.");
            if (!isPath && identity.Serial != pathOrSerial)
                throw Failure(TapeFault.Device, $"{path} no longer has the serial number {pathOrSerial}.");
            return (device, identity);
        }
        catch
        {
            device.Dispose();
            throw;
        }
    }

    /// <summary>The serial number of a drive, which is opened for shared use; null if this host does not reach it.
    /// </summary>
    public static async Task<string?> FindSerialAsync(IScsiBus bus, string pathOrSerial)
    {
        bool isPath = IsPath(bus, pathOrSerial);
        var found = await DiscoverAsync(bus, isPath ? [pathOrSerial] : bus.List(), _ => { });
        return found.FirstOrDefault(one => !one.IsChanger && (isPath || one.Serial == pathOrSerial))?.Serial;
    }

    private static bool IsPath(IScsiBus bus, string name) =>
        name.AsSpan().ContainsAny('/', '\\') || bus.List().Contains(name);

    // A device with two ports has two paths, and either will do.
    private static async Task<string> FindAsync(IScsiBus bus, string serial, bool isChanger)
    {
        List<string> faults = [$"No accessible {NameOf(isChanger)} has the serial number \"{serial}\"."];
        var found = await DiscoverAsync(bus, bus.List(), faults.Add);
        return found.FirstOrDefault(one => one.IsChanger == isChanger && one.Serial == serial && serial != "")?.Path
            ?? throw Failure(TapeFault.Device, string.Join(' ', faults));
    }

    private static async Task<DeviceIdentity> IdentifyAsync(IScsiDevice device, string path)
    {
        const byte Drive = 1, Changer = 8, SerialPage = 0x80;
        var channel = new CommandChannel(device);
        byte[] standard = await channel.QueryAsync("INQUIRY", [0x12, 0, 0, 0, 36, 0], 36);
        if (standard.Length < 32)
            throw channel.Malformed("INQUIRY");

        // A target gives this answer for a drive that has failed or was pulled.
        if (standard[0] >> 5 != 0)
            throw Failure(TapeFault.Device, $"{path} is not connected (type {standard[0]:x2}h). Check its power.");
        if (standard[0] is not (Drive or Changer))
            throw Failure(TapeFault.Refused, $"{path} is not a tape drive or changer (type {standard[0]:x2}h).");
        byte[] page = await channel.QueryAsync("INQUIRY", [0x12, 1, SerialPage, 0, 252, 0], 252);
        bool hasSerial = page.Length >= 4 && page[1] == SerialPage && 4 + page[3] <= page.Length;
        return new DeviceIdentity(
            path,
            standard[0] == Changer,
            CommandChannel.ReadText(standard.AsSpan(8, 8)),
            CommandChannel.ReadText(standard.AsSpan(16, 16)),
            hasSerial ? CommandChannel.ReadText(page.AsSpan(4, page[3])) : "");
    }

    private static string NameOf(bool isChanger) => isChanger ? "changer" : "tape drive";

    private static TapeException Failure(TapeFault fault, string cause) =>
        new(fault, cause + " List the devices with \"scoutfs-archiver tape discover\".") { IsOfPath = true };
}
