using System;
using System.Collections.Generic;
using System.Linq;
using System.Security.AccessControl;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;
using ScoutFs.WinFsp.Host.Wrapper;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Calls;

/// <summary>Security descriptors and extended attributes.</summary>
public sealed partial class NtCalls
{
    private const uint OwnerSection = 1;
    private const uint GroupSection = 2;
    private const uint DaclSection = 4;
    private const uint SaclSection = 8;

    /// <summary>NtQuerySecurityObject.</summary>
    /// <param name="sections">1 owner, 2 group, 4 DACL, 8 what is audited.</param>
    /// <param name="length">Room that the caller has.</param>
    public IoResult QuerySecurity(NtFile file, uint sections, int length, out SecurityDescriptor? descriptor)
    {
        using var call = Activity.Enter();
        descriptor = null;
        if (((sections & ~SaclSection) != 0 && IsDenied(file, Rights.ReadControl, out IoResult denied)) ||
            ((sections & SaclSection) != 0 && IsDenied(file, Rights.AccessSystemSecurity, out denied)))
            return denied;
        if (file.File is not { } open)
            return new IoResult(STATUS_INVALID_PARAMETER);
        int status = _volume.Queries.GetSecurity(open, out byte[] bytes);
        if (status < 0)
            return new IoResult(status);
        SecurityDescriptor asked = Select(SecurityDescriptor.Read(bytes), sections);
        int needed = asked.ToBytes().Length;
        if (needed > length)
            return new IoResult(STATUS_BUFFER_TOO_SMALL, needed);
        descriptor = asked;
        return new IoResult(STATUS_SUCCESS, needed);
    }

    /// <summary>NtSetSecurityObject.</summary>
    /// <param name="sections">1 owner, 2 group, 4 DACL, 8 what is audited.</param>
    public IoResult SetSecurity(NtFile file, uint sections, SecurityDescriptor descriptor)
    {
        using var call = Activity.Enter();
        bool isOfOwner = (sections & (OwnerSection | GroupSection)) != 0;
        if ((isOfOwner && IsDenied(file, Rights.WriteOwner, out IoResult denied)) ||
            ((sections & DaclSection) != 0 && IsDenied(file, Rights.WriteDacl, out denied)))
            return denied;
        if (file.File is not { } open)
            return new IoResult(STATUS_INVALID_PARAMETER);
        AccessControlSections changed =
            ((sections & OwnerSection) != 0 ? AccessControlSections.Owner : 0) |
            ((sections & GroupSection) != 0 ? AccessControlSections.Group : 0) |
            ((sections & DaclSection) != 0 ? AccessControlSections.Access : 0) |
            ((sections & SaclSection) != 0 ? AccessControlSections.Audit : 0);
        return new IoResult(_volume.Changes.SetSecurity(open, changed, descriptor.ToBytes()));
    }

    /// <summary>NtQueryEaFile.</summary>
    /// <param name="names">Null asks for all.</param>
    /// <param name="buffer">Filled with a list, <see cref="ExtendedAttributes"/>.</param>
    public IoResult QueryEa(NtFile file, IReadOnlyList<string>? names, bool isSingle, bool restarts, Span<byte> buffer)
    {
        using var call = Activity.Enter();
        if (IsDenied(file, Rights.ReadEa, out IoResult denied))
            return denied;
        if (file.File is not { } open)
            return new IoResult(STATUS_INVALID_PARAMETER);
        int status = _volume.Queries.GetEas(open, out byte[] list);
        if (status < 0)
            return new IoResult(status);
        if (restarts)
            open.EaPosition = 0;
        List<(string Name, byte[] Value, bool IsNeeded)> all = ExtendedAttributes.Read(list);
        List<(string Name, byte[] Value, bool IsNeeded)> asked = names is null
            ? [.. all.Skip(open.EaPosition)]
            : [.. names.Select(name => all.Find(
                ea => string.Equals(ea.Name, name, StringComparison.OrdinalIgnoreCase)) is { Name: not null } ea
                    ? ea
                    : (name, [], false))];
        if (asked.Count == 0)
            return new IoResult(STATUS_NO_EAS_ON_FILE);
        return Fill(open, isSingle ? asked[..1] : asked, buffer);
    }

    /// <summary>NtSetEaFile.</summary>
    /// <param name="list">See <see cref="ExtendedAttributes"/>.</param>
    public IoResult SetEa(NtFile file, byte[] list)
        => Change(file, Rights.WriteEa, open => _volume.Changes.SetEas(open, list));

    private static SecurityDescriptor Select(SecurityDescriptor descriptor, uint sections) => new()
    {
        Control = ((sections & DaclSection) != 0
                ? descriptor.Control & ~DescriptorControl.SaclPresent
                : DescriptorControl.None) |
            ((sections & SaclSection) != 0 ? descriptor.Control & DescriptorControl.SaclPresent : 0),
        Owner = (sections & OwnerSection) != 0 ? descriptor.Owner : null,
        Group = (sections & GroupSection) != 0 ? descriptor.Group : null,
        Dacl = (sections & DaclSection) != 0 ? descriptor.Dacl : null,
        Sacl = (sections & SaclSection) != 0 ? descriptor.Sacl : null,
    };

    private static IoResult Fill(
        OpenFile file, List<(string Name, byte[] Value, bool IsNeeded)> asked, Span<byte> buffer)
    {
        int last = -1;
        uint used = 0;
        foreach ((string name, byte[] value, bool isNeeded) in asked)
        {
            if (!ExtendedAttributes.TryAdd(buffer, ref last, ref used, name.ToUpperInvariant(), value, isNeeded))
                return new IoResult(last < 0 ? STATUS_BUFFER_TOO_SMALL : STATUS_BUFFER_OVERFLOW, used);
            file.EaPosition++;
        }

        return new IoResult(STATUS_SUCCESS, used);
    }
}
