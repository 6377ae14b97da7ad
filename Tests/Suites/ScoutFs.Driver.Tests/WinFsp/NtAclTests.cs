using System;
using System.Security.Cryptography;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Volume.Format;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>Security descriptors as Samba keeps them.</summary>
internal sealed class NtAclTests
{
    private const int HashOffset = 96;

    [TestCaseSource(typeof(SambaVector), nameof(SambaVector.All))]
    public void Value_OfSamba_CountsForTheInodeThatItWasOf(SambaVector vector)
    {
        var item = new InodeItem { Mode = vector.Mode };
        byte[] described = NtAcl.DescribeSystemAcl(item, vector.AccessAcl, vector.DefaultAcl);
        Assert.That(Convert.ToHexStringLower(described), Is.EqualTo(Convert.ToHexStringLower(vector.SystemAcl)));
        Assert.That(
            vector.NtAcl.AsSpan(HashOffset, 32).SequenceEqual(SHA256.HashData(described)), Is.True, "hash");
        byte[]? descriptor = NtAcl.ReadFresh(vector.NtAcl, item, vector.AccessAcl, vector.DefaultAcl);
        Assert.That(descriptor, Is.Not.Null);
        Assert.That(SecurityParts.TryRead(descriptor, out var parts), Is.True);
        Assert.That(Sid.ToText(parts.Owner), Does.StartWith("S-1-"));

        // Linux has changed the mode since.
        item.Mode = item.Mode ^ 1;
        Assert.That(NtAcl.ReadFresh(vector.NtAcl, item, vector.AccessAcl, vector.DefaultAcl), Is.Null);
    }

    [TestCaseSource(typeof(SambaVector), nameof(SambaVector.All))]
    public void Value_ThatIsWritten_IsAsSambaWritesIt(SambaVector vector)
    {
        var item = new InodeItem { Mode = vector.Mode };
        byte[] descriptor = NtAcl.ReadFresh(vector.NtAcl, item, vector.AccessAcl, vector.DefaultAcl)!;
        Assert.That(SecurityParts.TryRead(descriptor, out var parts), Is.True);
        ulong time = BitConverter.ToUInt64(vector.NtAcl, 88);
        byte[] written = NtAcl.Write(parts, item, vector.AccessAcl, vector.DefaultAcl, time);

        // The hash of what Samba itself would make of the mode needs Samba's users, and may be missing.
        byte[] expected = [.. vector.NtAcl];
        expected.AsSpan(14, 64).Clear();
        Assert.That(Convert.ToHexStringLower(written), Is.EqualTo(Convert.ToHexStringLower(expected)));
    }

    [Test]
    public void Value_ThatIsCutOff_IsNone()
    {
        var item = new InodeItem { Mode = FileMode.Regular | 0x1a4 };
        byte[] descriptor = PosixDescriptor.Make(item, default, default, new IdMap([], null));
        Assert.That(SecurityParts.TryRead(descriptor, out var parts), Is.True);
        byte[] value = NtAcl.Write(parts, item, default, default, 1);
        Assert.That(NtAcl.ReadFresh(value, item, default, default), Is.EqualTo(descriptor));
        for (int length = 0; length < value.Length; length++)
            Assert.That(NtAcl.ReadFresh(value.AsSpan(0, length), item, default, default), Is.Null, $"{length}");
    }
}
