using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>Reads and writes security descriptors, without the propagation that advapi32 adds in user mode.</summary>
[SupportedOSPlatform("windows")]
internal static class WindowsSecurity
{
    private const string Library = "advapi32.dll";
    private const int OwnerPart = 1;
    private const int DaclPart = 4;

    /// <summary>The SID of the user.</summary>
    public static string User
    {
        get
        {
            using var identity = WindowsIdentity.GetCurrent();
            return identity.User!.Value;
        }
    }

    /// <summary>Creates a directory that only the user, SYSTEM and administrators can access.</summary>
    public static bool TryMakePrivateDirectory(string path)
    {
        byte[] descriptor = Encode($"D:P(A;OICI;FA;;;{User})(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)");

        // SECURITY_ATTRIBUTES.
        nint[] attributes = GC.AllocateArray<nint>(3, pinned: true);
        (attributes[0], attributes[1]) = (3 * nint.Size, Marshal.UnsafeAddrOfPinnedArrayElement(descriptor, 0));
        bool isCreated = Win32.CreateDirectory(path, Marshal.UnsafeAddrOfPinnedArrayElement(attributes, 0));
        GC.KeepAlive(descriptor);
        GC.KeepAlive(attributes);
        return isCreated;
    }

    public static void SetDacl(string path, string sddl) =>
        Expect.Succeeds(SetFileSecurity(path, DaclPart, Encode(sddl)), "SetFileSecurity");

    /// <summary>Owner and DACL; null on failure.</summary>
    public static RawSecurityDescriptor? TryGet(string path)
    {
        byte[] bytes = new byte[ushort.MaxValue];
        return GetFileSecurity(path, OwnerPart | DaclPart, bytes, bytes.Length, out _)
            ? new RawSecurityDescriptor(bytes, 0)
            : null;
    }

    public static RawSecurityDescriptor Get(string path) =>
        TryGet(path) ?? throw CheckStoppedException.Fail($"GetFileSecurity: {Expect.LastError()}");

    public static List<CommonAce> EntriesOf(RawSecurityDescriptor descriptor) =>
        [.. descriptor.DiscretionaryAcl?.OfType<CommonAce>() ?? []];

    /// <summary>A descriptor in binary form, in a pinned array.</summary>
    public static byte[] Encode(string sddl)
    {
        var descriptor = new RawSecurityDescriptor(sddl);
        byte[] bytes = GC.AllocateArray<byte>(descriptor.BinaryLength, pinned: true);
        descriptor.GetBinaryForm(bytes, 0);
        return bytes;
    }

    [DllImport(Library, EntryPoint = "SetFileSecurityW", CharSet = CharSet.Unicode, SetLastError = true)]
    private static extern bool SetFileSecurity(string path, int parts, byte[] descriptor);

    [DllImport(Library, EntryPoint = "GetFileSecurityW", CharSet = CharSet.Unicode, SetLastError = true)]
    private static extern bool GetFileSecurity(string path, int parts, byte[] descriptor, int size, out int needed);
}
