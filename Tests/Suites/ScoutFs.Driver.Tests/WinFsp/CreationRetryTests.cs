using System;
using System.IO;
using System.Runtime.InteropServices;
using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Coherence;
using ScoutFs.Driver.WinFsp.Hosting;
using ScoutFs.Driver.WinFsp.Primitives;

namespace ScoutFs.Driver.Tests.WinFsp;

/// <summary>Requests as WinFsp's library hands them over, in native memory.</summary>
internal sealed unsafe class CreationRetryTests
{
    private static int _calls;
    private static int _collisions;
    private static IntPtr _token;
    private static int _status;
    private static FileShare _share;

    [TestCase(3, 2, NtStatus.Success, 3, Description = "open or create")]
    [TestCase(5, 1, NtStatus.Success, 2, Description = "overwrite or create")]
    [TestCase(3, 100, NtStatus.ObjectNameCollision, 8, Description = "for ever")]
    [TestCase(2, 1, NtStatus.ObjectNameCollision, 1, Description = "create")]
    public void Creation_OfWhatSomebodyHasJustCreated_IsTriedAgain(
        byte disposition, int collisions, object expected, int calls)
    {
        const int requestBytes = 88;
        const int responseBytes = 128;
        byte* memory = stackalloc byte[requestBytes + responseBytes];
        new Span<byte>(memory, requestBytes + responseBytes).Clear();
        memory[19] = disposition;
        memory[56] = 1;
        *(ulong*)(memory + 40) = 0x1234_0000_0abcUL;
        byte* response = memory + requestBytes;
        response[8] = 7;
        (_calls, _collisions) = (0, collisions);
        CreationRetry.Install(&Create);
        var create = (delegate* unmanaged<IntPtr, byte*, byte*, int>)CreationRetry.Address;
        Assert.That((NtStatus)create(0, memory, response), Is.EqualTo(expected));
        Assert.That(_calls, Is.EqualTo(calls));
        Assert.That((_token, CallerToken.Current), Is.EqualTo(((IntPtr)0xabc, IntPtr.Zero)), "known meanwhile");
        Assert.That((_share, CreationRetry.GetDetails().Share), Is.EqualTo((FileShare.Read, ShareClaims.ShareAll)));
        Assert.That((response[8], response[20]), Is.EqualTo(((byte)7, (byte)1)), "as after one call");
    }

    [TestCase(0, 3)]
    [TestCase(-1, 2)]
    public void Open_OfWhatMustNotBeCached_SaysSoWhenItSucceeds(int status, byte flags)
    {
        const int requestBytes = 88;
        const int responseBytes = 128;
        const int flagsOffset = 124;
        byte* memory = stackalloc byte[requestBytes + responseBytes];
        new Span<byte>(memory, requestBytes + responseBytes).Clear();
        byte* response = memory + requestBytes;
        _status = status;
        CreationRetry.Install(&CreateUncached);
        var create = (delegate* unmanaged<IntPtr, byte*, byte*, int>)CreationRetry.Address;
        Assert.That(create(0, memory, response), Is.EqualTo(status));
        Assert.That(response[flagsOffset], Is.EqualTo(flags));
    }

    [UnmanagedCallersOnly]
    private static int CreateUncached(IntPtr fileSystem, byte* request, byte* response)
    {
        response[124] = 2;
        CreationRetry.DisableCache();
        return _status;
    }

    [UnmanagedCallersOnly]
    private static int Create(IntPtr fileSystem, byte* request, byte* response)
    {
        response[20]++;
        _token = CallerToken.Current;
        _share = CreationRetry.GetDetails().Share;
        return ++_calls <= _collisions ? unchecked((int)NtStatus.ObjectNameCollision) : 0;
    }
}
