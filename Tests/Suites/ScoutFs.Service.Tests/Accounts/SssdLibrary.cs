using System;
using System.Runtime.InteropServices;
using System.Text;
using NUnit.Framework;

namespace ScoutFs.Service.Tests.Accounts;

/// <summary>SSSD's libsss_idmap with the daemon's default settings.</summary>
internal sealed class SssdLibrary : IDisposable
{
    private const string Library = "libsss_idmap.so.0";

    private readonly nint _context;

    /// <summary>Gives each domain its slices, in this order.</summary>
    public SssdLibrary(string[] domains)
    {
        Assert.That(Init(0, 0, 0, out _context), Is.Zero);
        foreach (byte[] domain in Array.ConvertAll(domains, Terminated))
        {
            uint anySlice = uint.MaxValue;
            uint[] range = new uint[2];
            Assert.That(CalculateRange(_context, domain, ref anySlice, range), Is.Zero);
            Assert.That(AddDomain(_context, domain, domain, range, 0, 0, 0, 0, 0), Is.Zero);
        }
    }

    public uint? IdOf(string sid) => SidToUnix(_context, Terminated(sid), out uint id) == 0 ? id : null;

    public void Dispose() => _ = Free(_context);

    private static byte[] Terminated(string text) => Encoding.ASCII.GetBytes(text + '\0');

    [DllImport(Library, EntryPoint = "sss_idmap_init")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Init(nint allocate, nint state, nint free, out nint context);

    [DllImport(Library, EntryPoint = "sss_idmap_calculate_range")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int CalculateRange(nint context, byte[] sid, ref uint slice, [Out] uint[] range);

    [DllImport(Library, EntryPoint = "sss_idmap_add_auto_domain_ex")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int AddDomain(
        nint context, byte[] name, byte[] sid, uint[] range, nint id, uint rid, byte external, nint store, nint state);

    [DllImport(Library, EntryPoint = "sss_idmap_sid_to_unix")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SidToUnix(nint context, byte[] sid, out uint id);

    [DllImport(Library, EntryPoint = "sss_idmap_free")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Free(nint context);
}
