using System.Collections.Immutable;
using System.Linq;

namespace ScoutFs.WinFsp.Host.Security;

/// <summary>Compares what a caller wants with what a descriptor gives.</summary>
internal static class AccessCheck
{
    /// <summary>Rights that an owner has unless the list names the rights of owners.</summary>
    private const uint ImpliedRights = Rights.ReadControl | Rights.WriteDacl | Rights.Synchronize;

    /// <summary>The rights out of all that a descriptor gives to a caller.</summary>
    public static uint Allowed(SecurityDescriptor descriptor, Caller caller)
    {
        if (descriptor.Dacl is not { } dacl)
            return Rights.All;
        bool isOwner = descriptor.Owner is { } owner && caller.Is(owner);
        bool hasOwnerEntry = dacl.Any(ace => ace.Sid == Sid.OwnerRights && !ace.Flags.HasFlag(AceFlags.InheritOnly));
        return (isOwner && !hasOwnerEntry ? ImpliedRights : 0) | ByEntries(dacl, caller, isOwner);
    }

    private static uint ByEntries(ImmutableArray<Ace> dacl, Caller caller, bool isOwner)
    {
        uint allowed = 0;
        uint denied = 0;
        foreach (Ace ace in dacl)
        {
            bool concernsCaller = caller.Is(ace.Sid) || (isOwner && ace.Sid == Sid.OwnerRights);
            if (ace.Flags.HasFlag(AceFlags.InheritOnly) || !concernsCaller)
                continue;
            if (ace.Type == 0)
                allowed |= Rights.Map(ace.Mask) & ~denied;
            else if (ace.Type == 1)
                denied |= Rights.Map(ace.Mask) & ~allowed;
        }

        return allowed;
    }
}
