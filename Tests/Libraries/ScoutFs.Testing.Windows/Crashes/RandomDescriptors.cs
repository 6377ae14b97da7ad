using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Testing.Windows.Crashes;

/// <summary>Security descriptors: some that owner and mode can say, and some that must be kept besides.</summary>
internal static class RandomDescriptors
{
    private static readonly uint[] Permissions = [0x1a4, 0x1ff, 0x180];

    /// <summary>Draws one.</summary>
    public static byte[] Next(Prng random)
    {
        var item = new InodeItem
        {
            Mode = FileMode.Regular | Permissions[random.NextInt32(Permissions.Length)],
            Uid = 1001 + (uint)random.NextInt32(2),
            Gid = 1002,
        };
        byte[] plain = PosixDescriptor.Make(item, default, default, new IdMap([], null));
        if (random.NextInt32(2) == 0)
            return plain;
        var entries = new AclEntries.Builder(new byte[100]);
        entries.Add(AclEntry.Allow, AclEntry.IsInherited, AccessRights.ReadData | AccessRights.Always, Sid.Everyone);
        _ = SecurityParts.TryRead(plain, out var parts);
        return new SecurityParts
        {
            Control = SecurityParts.HasDacl,
            Owner = parts.Owner,
            Group = parts.Group,
            Dacl = entries.Build(),
        }.ToArray();
    }
}
