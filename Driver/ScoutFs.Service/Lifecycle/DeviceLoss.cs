using ScoutFs.Devices;
using ScoutFs.Volume.Blocks;

namespace ScoutFs.Service.Lifecycle;

/// <summary>A permanent failure of an open device.</summary>
/// <param name="Message">What happened, as a sentence.</param>
/// <param name="IsRemoved">The disk was removed and may return as a new device; otherwise it shrank.</param>
internal sealed record DeviceLoss(string Message, bool IsRemoved)
{
    /// <summary>Checks a device; null if it is intact.</summary>
    public static DeviceLoss? Find(IBlockDevice device) =>
        device is RawBlockDevice raw && raw.FindLoss() is { } message ? new(message, raw.IsRemoved) : null;
}
