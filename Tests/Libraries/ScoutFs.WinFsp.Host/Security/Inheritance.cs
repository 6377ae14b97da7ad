using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;

namespace ScoutFs.WinFsp.Host.Security;

/// <summary>Makes the descriptor of a new file from its directory's and from what its creator gives.</summary>
internal static class Inheritance
{
    public static SecurityDescriptor ForNew(
        SecurityDescriptor parent, SecurityDescriptor? given, bool isDirectory, Caller caller)
    {
        Sid owner = given?.Owner ?? caller.User;
        Sid group = given?.Group ?? caller.PrimaryGroup;
        var made = new SecurityDescriptor { Owner = owner, Group = group, Sacl = given?.Sacl };
        bool isGiven = given is not null && given.Control.HasFlag(DescriptorControl.DaclPresent);
        if (isGiven && given!.Control.HasFlag(DescriptorControl.DaclProtected))
            return made with { Control = given.Control, Dacl = given.Dacl };

        ImmutableArray<Ace> inherited =
            [.. (parent.Dacl ?? []).SelectMany(ace => HeirsOf(ace, isDirectory, owner, group))];
        if (inherited.Length == 0)
        {
            return made with
            {
                Control = DescriptorControl.DaclPresent,
                Dacl = isGiven ? given!.Dacl : DefaultFor(caller),
            };
        }

        ImmutableArray<Ace> own = isGiven ? given!.Dacl ?? [] : [];
        return made with
        {
            Control = DescriptorControl.DaclPresent | DescriptorControl.DaclAutoInherited,
            Dacl = own.AddRange(inherited),
        };
    }

    /// <summary>What a process gives to its files when nothing else says it.</summary>
    private static ImmutableArray<Ace> DefaultFor(Caller caller)
        => [new Ace(0, AceFlags.None, Rights.All, Sid.System), new Ace(0, AceFlags.None, Rights.All, caller.User)];

    /// <summary>
    /// The entries that one of a directory becomes: what counts for the new file itself, where "creator" has become
    /// somebody, and what its own files will inherit. Both in one where they are the same.
    /// </summary>
    private static IEnumerable<Ace> HeirsOf(Ace ace, bool isDirectory, Sid owner, Sid group)
    {
        AceFlags heirs = ace.Flags & (AceFlags.ObjectInherit | AceFlags.ContainerInherit);
        bool counts = ace.Flags.HasFlag(isDirectory ? AceFlags.ContainerInherit : AceFlags.ObjectInherit);
        bool goesOn = isDirectory && heirs != AceFlags.None && !ace.Flags.HasFlag(AceFlags.NoPropagate);
        Ace resolved = ace with
        {
            Flags = AceFlags.Inherited,
            Mask = Rights.Map(ace.Mask),
            Sid = ace.Sid == Sid.CreatorOwner ? owner : ace.Sid == Sid.CreatorGroup ? group : ace.Sid,
        };
        bool isSame = resolved.Mask == ace.Mask && resolved.Sid == ace.Sid;
        if (counts)
            yield return goesOn && isSame ? resolved with { Flags = AceFlags.Inherited | heirs } : resolved;
        if (goesOn && !(counts && isSame))
            yield return ace with { Flags = AceFlags.Inherited | AceFlags.InheritOnly | heirs };
    }
}
