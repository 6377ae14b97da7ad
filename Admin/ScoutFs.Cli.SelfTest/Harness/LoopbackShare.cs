using System;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Cryptography;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>A hidden SMB share of a check's directory. It admits only the user, and does not survive a reboot.
/// </summary>
[SupportedOSPlatform("windows")]
internal static class LoopbackShare
{
    private const string Library = "netapi32.dll";
    private const uint TemporaryDisk = 0x40000000;

    /// <summary>Runs a check with the share as its second root, or skips it if there can be no share.</summary>
    public static void Run(CheckContext test, Action<CheckContext> run)
    {
        string name = $"scoutfs-selftest-{RandomNumberGenerator.GetHexString(12, lowercase: true)}$";
        Add(name, test.Root);
        try
        {
            // The thread of a check that hangs is abandoned. Deleting a share waits for its requests, so the
            // cancellation must not wait for that.
            using var removal = test.Token.Register(() => _ = new BackgroundCall(() => _ = NetShareDel(null, name, 0)));

            // This connects the client, which can take seconds.
            string root = $@"\\localhost\{name}";
            using var directory = Win32.Open(root + '\\', Win32.ReadAttributes, flags: Win32.BackupSemantics);
            if (directory.IsInvalid)
                throw CheckStoppedException.Skip($"cannot connect to the new share {root}: {Expect.LastError()}");
            run(test with { SecondRoot = root });
        }
        finally
        {
            // This also closes the handles that the client has cached.
            _ = NetShareDel(null, name, 0);
        }
    }

    private static void Add(string name, string path)
    {
        byte[] descriptor = WindowsSecurity.Encode($"D:(A;;FA;;;{WindowsSecurity.User})");
        nint address = Marshal.UnsafeAddrOfPinnedArrayElement(descriptor, 0);
        var share = new ShareInfo502(name, TemporaryDisk, "", 0, uint.MaxValue, 0, path, null, 0, address);
        int error = NetShareAdd(null, 502, in share, out _);
        GC.KeepAlive(descriptor);
        if (error == 0)
            return;
        Marshal.SetLastPInvokeError(error);
        throw CheckStoppedException.Skip(
            $"cannot create a share: {Expect.LastError()}; it needs an administrator, the Server service, and a drive "
            + "that all sessions see");
    }

    [DllImport(Library, CharSet = CharSet.Unicode, ExactSpelling = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int NetShareAdd(string? server, uint level, in ShareInfo502 info, out uint badField);

    [DllImport(Library, CharSet = CharSet.Unicode, ExactSpelling = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int NetShareDel(string? server, string name, uint reserved);

    [StructLayout(LayoutKind.Sequential, CharSet = CharSet.Unicode)]
    private readonly record struct ShareInfo502(
        string Name,
        uint Type,
        string Remark,
        uint Permissions,
        uint MaxUses,
        uint CurrentUses,
        string Path,
        string? Password,
        uint Reserved,
        nint Descriptor);
}
