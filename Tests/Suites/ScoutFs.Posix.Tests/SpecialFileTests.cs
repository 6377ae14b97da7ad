using System;
using System.Linq;
using System.Net.Sockets;
using NUnit.Framework;
using ScoutFs.Posix.Tests.Kernel;
using static ScoutFs.Testing.Syscalls.Errno;
using static ScoutFs.Testing.Syscalls.OpenFlags;

namespace ScoutFs.Posix.Tests;

/// <summary>Fifos, sockets and devices.</summary>
[OnMount(NeedsRoot = true)]
public sealed class SpecialFileTests : PosixTests
{
    [TestCase(FileType.Fifo, 0u, 0u)]
    [TestCase(FileType.Socket, 0u, 0u)]
    [TestCase(FileType.File, 0u, 0u)]
    [TestCase(FileType.CharacterDevice, 1u, 3u)]
    [TestCase(FileType.CharacterDevice, 0u, 0u)]
    [TestCase(FileType.BlockDevice, 7u, 200u)]
    [TestCase(FileType.BlockDevice, 259u, 200_000u)]
    [TestCase(FileType.CharacterDevice, 4095u, 0xfffffu)]
    public void Node_OfEveryKind_IsKept(FileType type, uint major, uint minor)
    {
        major = Math.Min(major, Traits.MaxDevice.Major);
        minor = Math.Min(minor, Traits.MaxDevice.Minor);
        Dir.Mknod("node", type, 640, major, minor).Ok();
        FileStatus status = Dir.Stat("node");
        Assert.That((status.Type, status.Mode, status.Links, status.Size), Is.EqualTo((type, 640, 1u, 0L)));
        Assert.That(status.Device, Is.EqualTo((major, minor)));
        using var listing = new Listing(Dir);
        Assert.That(listing.Rest().Single(entry => entry.Name == "node").Type, Is.EqualTo(type));
        Dir.Truncate("node", 0).Is(type == FileType.File ? OK : EINVAL);
    }

    [Test]
    public void Mknod_OfOtherTypes_IsRefused()
    {
        Dir.Mknod("folder", FileType.Directory).Is(EPERM);
        Dir.Mknod("link", FileType.Symlink).Is(EINVAL);
        Caller.User(1000).Run(() =>
        {
            Dir.Mknod("device", FileType.CharacterDevice, 666, 1, 3).Is(EACCES);
        });
        Dir.Chmod(".", 777).Ok();
        Caller.User(1000).Run(() =>
        {
            Dir.Mknod("device", FileType.CharacterDevice, 666, 1, 3).Is(EPERM);
            Dir.Mknod("fifo", FileType.Fifo, 600).Ok();
        });
        Assert.That(Dir.List(), Is.EqualTo(new[] { "fifo" }));
    }

    [Test]
    public void Device_OfTheNullDevice_Works()
    {
        Dir.Mknod("null", FileType.CharacterDevice, 666, 1, 3).Ok();
        using OpenFile file = Dir.Open("null", O_RDWR);
        Assert.That(file.Write("into the void").Ok(), Is.EqualTo(13));
        Assert.That(file.Read(new byte[10]).Ok(), Is.Zero);
    }

    [Test]
    public void Fifo_BetweenTwoDescriptors_CarriesBytes()
    {
        Dir.Mknod("fifo", FileType.Fifo).Ok();
        using OpenFile reading = Dir.Open("fifo", O_RDONLY | O_NONBLOCK);
        using (OpenFile writing = Dir.Open("fifo", O_WRONLY | O_NONBLOCK))
        {
            reading.Read(new byte[10]).Is(EAGAIN);
            writing.Write("through").Ok();
            writing.Seek(0).Is(ESPIPE);
        }

        byte[] bytes = new byte[10];
        Assert.That(reading.Read(bytes).Ok(), Is.EqualTo(7));
        Assert.That(bytes.AsSpan(0, 7).SequenceEqual("through"u8), Is.True);
        Assert.That(reading.Read(bytes).Ok(), Is.Zero);
        Assert.That(Dir.Stat("fifo").Size, Is.Zero);
    }

    [Test]
    public void Socket_BoundToAName_TakesConnections()
    {
        // The path must be short; this one leads into the directory from this process.
        var address = new UnixDomainSocketEndPoint(Dir.PathOf("socket"));
        using var server = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        server.Bind(address);
        server.Listen();
        Assert.That(Dir.Stat("socket").Type, Is.EqualTo(FileType.Socket));
        using var client = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        client.Connect(address);
        using Socket accepted = server.Accept();
        client.Send("hello"u8);
        byte[] bytes = new byte[5];
        Assert.That(accepted.Receive(bytes), Is.EqualTo(5));
        Assert.That(bytes, Is.EqualTo("hello"u8.ToArray()));
    }
}
