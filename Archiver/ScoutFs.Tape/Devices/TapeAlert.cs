namespace ScoutFs.Tape.Devices;

/// <summary>A TapeAlert flag that a drive has raised, numbered from 1 to 64 as in SSC.</summary>
public sealed record TapeAlert(int Flag, string Message, bool IsCritical)
{
    /// <summary>The drive requests a cleaning cartridge.</summary>
    public bool NeedsCleaning => Flag is 20 or 21;

    internal static TapeAlert Of(int flag) => new(
        flag,
        Describe(flag),
        flag is 4 or 5 or 6 or 9 or 13 or 14 or 16 or 20 or 22 or 23 or 30 or 31 or 33 or 38 or (>= 52 and <= 57));

    private static string Describe(int flag) => flag switch
    {
        1 or 2 => "The drive needs many retries. Clean it, and verify the cartridge.",
        3 => "A read or write has failed. Verify the cartridge.",
        4 => "The cartridge is failing. Repack it.",
        5 => "A read has failed. Verify the cartridge in another drive.",
        6 => "A write has failed. Try another cartridge.",
        7 or 19 => "The cartridge is at or near the end of its life. Repack it.",
        8 => "The cartridge is not made for data. Repack it.",
        9 or 17 => "The drive cannot write to this cartridge.",
        10 => "The cartridge is locked in the drive.",
        11 => "The drive holds a cleaning cartridge.",
        12 => "The drive does not support this type of cartridge.",
        13 or 14 => "The tape has broken or jammed. Have the drive serviced.",
        15 => "The cartridge's memory chip has failed. Repack it.",
        16 => "The cartridge was ejected during use. Verify it.",
        18 or 51 => "The cartridge's directory is invalid, so seeks are slow. Verify it.",
        20 => "The drive needs cleaning now.",
        21 => "The drive is due for cleaning.",
        22 => "The cleaning cartridge is used up. Replace it.",
        23 => "The cleaning cartridge does not fit this drive. Replace it.",
        26 or 36 => "The drive is too hot, or its fan has failed. Check the cooling.",
        27 or 28 or 37 => "The drive's power supply is faulty. Have it serviced.",
        30 or 31 => "The drive has a hardware fault. Have it serviced.",
        32 => "The connection to the drive is faulty. Check the cable.",
        33 => "The cartridge must be ejected and loaded again.",
        29 or 38 or 39 => "The drive requests maintenance or predicts a failure. Have it serviced.",
        52 or 53 or 54 => "The cartridge's system area is damaged. Repack it.",
        55 or 56 => "The drive cannot load or unload the cartridge. Inspect both.",
        59 => "The WORM cartridge has failed its integrity check. Verify it.",
        60 => "The drive has refused to overwrite a WORM cartridge.",
        _ => $"The drive has raised TapeAlert flag {flag}. See its manual.",
    };
}
