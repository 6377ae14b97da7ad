namespace ScoutFs.Volume.Offline.Repair;

/// <summary>What the placeholder of an unfinished target says about its last checkpoint.</summary>
/// <param name="Inputs">A digest of everything that the saved state depends on; 0: there is no checkpoint.</param>
/// <param name="Slot">The first chunk of that state.</param>
/// <param name="DeviceChunks">The size of the scratch space.</param>
internal readonly record struct CheckpointRef(ulong Inputs, int Slot, int DeviceChunks);
