using System;
using System.Threading.Tasks;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Tape.Devices;

/// <summary>The optional settings of a drive, which a reset or another program can change. Not thread-safe.</summary>
internal sealed class DriveModes(CommandChannel channel, string name)
{
    private const byte Control = 0x0a, DataProtection = 0xf0, Compression = 0x0f, Partitions = 0x11;
    private const byte Configuration = 0x10, Extension = 1, AppendOnly = 0x10, TapeEncryption = 0x20;

    private bool _forbidsKey;

    /// <summary>The drive has confirmed that it writes only at the end of the data.</summary>
    public bool IsAppendOnly { get; private set; }

    /// <summary>Each block that is written must be followed by its CRC32C.</summary>
    public bool ProtectsBlocks { get; private set; }

    /// <summary>Turns logical block protection on for writes, if the drive has it. Reads do not change.</summary>
    public async Task BeginBlockProtectionAsync()
    {
        const byte Crc32C = 2, OnWrite = 0x80;
        ProtectsBlocks = await TryChangeAsync(
                Control, DataProtection, page => (page[4], page[5], page[6]) = (Crc32C, sizeof(uint), OnWrite)) == true
            && (await SenseAsync(Control, DataProtection)).Page is [_, _, _, _, Crc32C, sizeof(uint), OnWrite, ..];
    }

    /// <summary>Undoes that, so that other programs can write.</summary>
    public Task EndBlockProtectionAsync() => ProtectsBlocks ? RemoveBlockProtectionAsync() : Task.CompletedTask;

    /// <summary>Selects append-only mode if the drive has it. Returns true if that has moved the tape.</summary>
    /// <param name="rewind">For drives that change the mode only at the beginning of the tape.</param>
    public async Task<bool> SelectAppendOnlyAsync(Func<Task> rewind)
    {
        bool? isSelected = await TrySelectAsync();
        bool rewinds = isSelected == false;
        if (rewinds)
        {
            await rewind();
            isSelected = await TrySelectAsync();
        }

        IsAppendOnly = isSelected == true && await SenseAppendOnlyAsync();
        return rewinds;

        // Bytes 6 and 7 are an additional early warning, which would make each cartridge seem full too soon.
        Task<bool?> TrySelectAsync() => TryChangeAsync(
            Configuration,
            Extension,
            page => (page[5], page[6], page[7]) = ((byte)(AppendOnly | (page[5] & 15)), 0, 0));
    }

    /// <summary>Fails if the drive has left append-only mode.</summary>
    public async Task RequireAppendOnlyAsync()
    {
        if (IsAppendOnly && !await SenseAppendOnlyAsync())
            throw Changed("ended the append-only mode of");
    }

    /// <summary>Turns compression on, and logical block protection off, which changes the length of blocks.</summary>
    public async Task SelectBlockFormatAsync()
    {
        const byte Capable = 0x40, Enabled = 0x80;
        _ = await TryChangeAsync(Compression, 0, page =>
        {
            if ((page[2] & Capable) != 0)
                (page[2], page[3]) = ((byte)(page[2] | Enabled), (byte)(page[3] | Enabled));
        });
        await RemoveBlockProtectionAsync();
    }

    /// <summary>Removes an encryption key that a host has set, and returns whether there was one.</summary>
    public async Task<bool> RemoveKeyAsync()
    {
        const byte SetEncryption = 0x10, AllHosts = 0x40;
        _forbidsKey = true;
        if (await FindKeyAlgorithmAsync() is not { } algorithm)
            return false;
        byte[] page = [0, SetEncryption, 0, 16, AllHosts, 0, 0, 0, algorithm, .. new byte[11]];
        byte[] cdb = [0xb5, TapeEncryption, 0, SetEncryption, 0, 0, 0, 0, 0, (byte)page.Length, 0, 0];
        var response = await channel.SendAsync("SECURITY PROTOCOL OUT", cdb, CommandChannel.QueryTimeout, page);
        if (response.Key is not (SenseKey.IllegalRequest or SenseKey.DataProtect))
            channel.Require(response);
        return await FindKeyAlgorithmAsync() is null ? true : throw Stuck("an encryption key");
    }

    /// <summary>Fails if a key was set after <see cref="RemoveKeyAsync"/>. A read-back would not reveal it.</summary>
    public async Task RequireNoKeyAsync()
    {
        if (_forbidsKey && await FindKeyAlgorithmAsync() is not null)
            throw Changed("set an encryption key in");
    }

    /// <summary>Whether the cartridge has more than one partition.</summary>
    public async Task<bool> HasPartitionsAsync() => (await SenseAsync(Partitions, 0)).Page is [_, _, _, > 0, ..];

    private async Task RemoveBlockProtectionAsync()
    {
        if (await TryChangeAsync(Control, DataProtection, page => Array.Clear(page, 4, page[4] == 0 ? 0 : 3)) == false)
            throw Stuck("logical block protection");
        ProtectsBlocks = false;
    }

    private async Task<bool> SenseAppendOnlyAsync() =>
        (await SenseAsync(Configuration, Extension)).Page is [_, ..] page && (page[5] & 0xf0) == AppendOnly;

    // A key that the library manages does not count, because the library supplies it again after a power cycle.
    private async Task<byte?> FindKeyAlgorithmAsync()
    {
        const byte Status = 0x20, ByLibrary = 3, ByManagementInterface = 4;
        byte[] page = await channel.QueryAsync(
            "SECURITY PROTOCOL IN", [0xa2, TapeEncryption, 0, Status, 0, 0, 0, 0, 1, 0, 0, 0], 256);
        bool isManaged = page.Length > 12 && ((page[12] >> 4) & 7) is ByLibrary or ByManagementInterface;
        return page is [0, Status, _, _, _, var encrypts, var decrypts, var algorithm, ..]
            && (encrypts | decrypts) != 0 && !isManaged ? algorithm : null;
    }

    // The page includes its header and has at least 8 bytes. It is empty if the drive lacks it.
    private async Task<(byte Flags, byte[] Page)> SenseAsync(byte code, byte subpage)
    {
        const byte HasSubpage = 0x40;
        byte[] mode = await channel.QueryAsync("MODE SENSE", [0x1a, 0, code, subpage, 252, 0], 252);
        if (CommandChannel.FindModePage(mode, code).Length < 6)
            return (0, []);
        byte[] page = mode[(4 + mode[3])..];
        var (found, length) = (page[0] & HasSubpage) == 0 ? (0, 2 + page[1]) : (page[1], 4 + (page[2] << 8) + page[3]);
        return found == subpage && length >= 8 && length <= page.Length ? (mode[2], page[..length]) : (default, []);
    }

    // Returns null if the drive lacks the page, and false if it rejects the change.
    private async Task<bool?> TryChangeAsync(byte code, byte subpage, Action<byte[]> change)
    {
        var (flags, old) = await SenseAsync(code, subpage);
        if (old is [])
            return null;
        byte[] page = [.. old];
        change(page);
        if (page.AsSpan().SequenceEqual(old))
            return true;

        // The bits WP and PS are reserved in MODE SELECT.
        byte[] list = [0, 0, (byte)(flags & 0x7f), 0, (byte)(page[0] & 0x7f), .. page.AsSpan(1)];
        var response = await channel.SendAsync(
            "MODE SELECT", [0x15, 0x10, 0, 0, (byte)list.Length, 0], CommandChannel.QueryTimeout, list);
        if (!response.IsUnsupported && !response.IsEmpty)
            channel.Require(response);
        return response.IsGood;
    }

    private TapeException Changed(string change) => new(
        TapeFault.Reset,
        $"A reset or another program has {change} {name}. Writing has stopped. Check what else uses the drive.");

    private TapeException Stuck(string setting) => new(
        TapeFault.Device,
        $"Another program has left {setting} in {name}, and the drive refuses to remove it. Power-cycle the drive.");
}
