using System;

namespace ScoutFs.Archiver.Volumes;

/// <summary>A mount of the volume on which operations wait for offline data.</summary>
/// <param name="MountId">Its rid.</param>
/// <param name="Address">The address of its node; null: it is this mount.</param>
/// <param name="Since">When the oldest wait began, by that node's clock.</param>
internal sealed record WaitingMount(ulong MountId, string? Address, DateTimeOffset Since);
