namespace ScoutFs.Tape.Devices;

/// <summary>What a drive or changer reports about itself. The serial number is empty if it reports none.</summary>
public sealed record DeviceIdentity(string Path, bool IsChanger, string Vendor, string Product, string Serial);
