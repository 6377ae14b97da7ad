using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Principal;

namespace ScoutFs.Service.Windows;

/// <summary>The Windows domain that this host belongs to.</summary>
[SupportedOSPlatform("windows")]
internal static class HostDomain
{
    private const int ViewLocalInformation = 1;
    private const int PrimaryDomain = 3;

    /// <summary>Returns the domain's SID, "S-1-5-21-a-b-c", or null if the host is not in a domain.</summary>
    public static string? FindSid()
    {
        var attributes = new ObjectAttributes { Length = Marshal.SizeOf<ObjectAttributes>() };
        if (OpenPolicy(0, ref attributes, ViewLocalInformation, out nint policy) != 0)
            return null;
        try
        {
            if (QueryPolicy(policy, PrimaryDomain, out nint buffer) != 0)
                return null;
            var domain = Marshal.PtrToStructure<DomainInformation>(buffer);
            string? sid = domain.Sid == 0 ? null : new SecurityIdentifier(domain.Sid).Value;
            _ = FreeMemory(buffer);
            return sid;
        }
        finally
        {
            _ = ClosePolicy(policy);
        }
    }

    [DllImport("advapi32", EntryPoint = "LsaOpenPolicy")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int OpenPolicy(nint system, ref ObjectAttributes attributes, int access, out nint policy);

    [DllImport("advapi32", EntryPoint = "LsaQueryInformationPolicy")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int QueryPolicy(nint policy, int kind, out nint buffer);

    [DllImport("advapi32", EntryPoint = "LsaFreeMemory")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int FreeMemory(nint buffer);

    [DllImport("advapi32", EntryPoint = "LsaClose")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int ClosePolicy(nint policy);

    // LSA_OBJECT_ATTRIBUTES; all but its length is 0.
    [StructLayout(LayoutKind.Sequential)]
    private struct ObjectAttributes
    {
        public int Length;
        public nint RootDirectory;
        public nint ObjectName;
        public int Attributes;
        public nint SecurityDescriptor;
        public nint QualityOfService;
    }

    // POLICY_PRIMARY_DOMAIN_INFO: a counted string and the identifier.
    [StructLayout(LayoutKind.Sequential)]
    private struct DomainInformation
    {
        public ushort NameBytes;
        public ushort NameCapacity;
        public nint Name;
        public nint Sid;
    }
}
