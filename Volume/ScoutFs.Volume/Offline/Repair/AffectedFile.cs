using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Offline.Repair;

/// <summary>A file that the corruption affected.</summary>
/// <param name="Ino">Its inode number, which a repair never changes.</param>
/// <param name="Type">Its type; null if unknown.</param>
/// <param name="Path">A path on the repaired volume, starting with a slash. For a lost file, the path that it had;
/// null if that is lost too.</param>
/// <param name="Damage">What happened to it.</param>
public sealed record AffectedFile(ulong Ino, DirentType? Type, byte[]? Path, FileDamage Damage);
