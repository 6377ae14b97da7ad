using System.Collections.Generic;

namespace ScoutFs.Archiver.Volumes;

/// <summary>What the daemon knows of its mount.</summary>
/// <param name="Disks">The disks that it has mounted.</param>
/// <param name="Problems">Why files may be unreadable.</param>
internal sealed record NodeState(DiskIdentity Disks, IReadOnlyList<string> Problems);
