using System.Runtime.CompilerServices;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Protocol;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>Sizes of the kernel's structures (linux/fuse.h), and errors as Linux numbers them.</summary>
internal sealed class FuseWireTests
{
    [Test]
    public void Structures_OfTheKernel_HaveItsSizes() => Assert.That(
        new[]
        {
            Unsafe.SizeOf<FuseInHeader>(), Unsafe.SizeOf<FuseOutHeader>(), Unsafe.SizeOf<FuseAttr>(),
            Unsafe.SizeOf<FuseEntryOut>(), Unsafe.SizeOf<FuseAttrOut>(), Unsafe.SizeOf<FuseSetAttrIn>(),
            Unsafe.SizeOf<FuseCreateIn>(), Unsafe.SizeOf<FuseOpenOut>(), Unsafe.SizeOf<FuseReadIn>(),
            Unsafe.SizeOf<FuseWriteIn>(), Unsafe.SizeOf<FuseStatFsOut>(), Unsafe.SizeOf<FuseInitIn>(),
            Unsafe.SizeOf<FuseInitOut>(), Unsafe.SizeOf<FuseDirent>(), Unsafe.SizeOf<FuseStatxOut>(),
            Unsafe.SizeOf<FuseIoctlIn>(), Unsafe.SizeOf<FuseIoctlOut>(), Unsafe.SizeOf<FuseInvalidateInode>(),
        },
        Is.EqualTo(new[] { 40, 16, 88, 128, 104, 88, 16, 16, 40, 40, 80, 64, 64, 24, 288, 32, 16, 24 }));

    [Test]
    public void Arguments_OfEachRequest_FitTheirStructure([Values] FuseOpcode opcode)
    {
        int bytes = FuseWire.ArgumentBytes(opcode, hasXattrExt: true);
        Assert.That(bytes, Is.InRange(0, FuseRequest.MaxArgumentBytes));
        int expected = opcode switch
        {
            FuseOpcode.Read or FuseOpcode.ReadDir or FuseOpcode.ReadDirPlus => Unsafe.SizeOf<FuseReadIn>(),
            FuseOpcode.Write => Unsafe.SizeOf<FuseWriteIn>(),
            FuseOpcode.SetAttr => Unsafe.SizeOf<FuseSetAttrIn>(),
            FuseOpcode.Init => Unsafe.SizeOf<FuseInitIn>(),
            FuseOpcode.Ioctl => Unsafe.SizeOf<FuseIoctlIn>(),
            FuseOpcode.Fallocate => Unsafe.SizeOf<FuseFallocateIn>(),
            FuseOpcode.SetXattr => Unsafe.SizeOf<FuseSetXattrIn>(),
            FuseOpcode.MkNod => Unsafe.SizeOf<FuseMkNodIn>(),
            FuseOpcode.Seek => Unsafe.SizeOf<FuseSeekIn>(),
            _ => bytes,
        };
        Assert.That(bytes, Is.EqualTo(expected));
    }

    [Test]
    public void Errno_OfEachError_IsOneThatTheKernelTakes([Values] FsError error) => Assert.That(
        ErrnoMap.Of(error), error == FsError.None ? Is.Zero : Is.InRange(1, 511));

    [TestCase(1, 1)]
    [TestCase(110, 110)]
    [TestCase(511, 511)]
    [TestCase(512, 5)]
    [TestCase(4095, 5)]
    public void Errno_OfAnAgentsError_IsItsOwn(int given, int expected) =>
        Assert.That(ErrnoMap.Of(FsError.AgentError + (ushort)given), Is.EqualTo(expected));
}
