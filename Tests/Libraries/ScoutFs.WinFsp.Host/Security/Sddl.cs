using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Globalization;
using System.Linq;
using System.Text;

namespace ScoutFs.WinFsp.Host.Security;

/// <summary>Descriptors as text, "O:BAG:BAD:P(A;;FA;;;WD)", as far as files need it.</summary>
public static class Sddl
{
    private static readonly (string Name, Sid Sid)[] Names =
    [
        ("WD", Sid.Everyone), ("AU", Sid.AuthenticatedUsers), ("SY", Sid.System), ("BA", Sid.Administrators),
        ("CO", Sid.CreatorOwner), ("CG", Sid.CreatorGroup), ("OW", Sid.OwnerRights),
    ];

    private static readonly (string Name, uint Mask)[] Masks =
    [
        ("FA", Rights.All), ("FR", Rights.AllRead), ("FW", Rights.AllWrite), ("FX", Rights.AllExecute),
        ("GA", 0x10000000), ("GX", 0x20000000), ("GW", 0x40000000), ("GR", 0x80000000),
    ];

    private static readonly string[] Types = ["A", "D", "AU"];

    private static readonly (string Name, AceFlags Flag)[] Flags =
    [
        ("OI", AceFlags.ObjectInherit), ("CI", AceFlags.ContainerInherit), ("NP", AceFlags.NoPropagate),
        ("IO", AceFlags.InheritOnly), ("ID", AceFlags.Inherited), ("SA", AceFlags.AuditSuccess),
        ("FA", AceFlags.AuditFailure),
    ];

    public static SecurityDescriptor Parse(string text)
    {
        var descriptor = new SecurityDescriptor();
        foreach ((char part, string value) in Parts(text))
        {
            descriptor = part switch
            {
                'O' => descriptor with { Owner = ParseSid(value) },
                'G' => descriptor with { Group = ParseSid(value) },
                'D' => descriptor with
                {
                    Control = descriptor.Control | DescriptorControl.DaclPresent | ParseControl(value),
                    Dacl = value.StartsWith("NO_ACCESS_CONTROL", StringComparison.Ordinal) ? null : ParseList(value),
                },
                _ => descriptor with
                {
                    Control = descriptor.Control | DescriptorControl.SaclPresent,
                    Sacl = ParseList(value),
                },
            };
        }

        return descriptor;
    }

    public static string Format(SecurityDescriptor descriptor)
    {
        var text = new StringBuilder();
        if (descriptor.Owner is { } owner)
            text.Append("O:").Append(Format(owner));
        if (descriptor.Group is { } group)
            text.Append("G:").Append(Format(group));
        if (descriptor.Control.HasFlag(DescriptorControl.DaclPresent))
        {
            text.Append("D:");
            if (descriptor.Control.HasFlag(DescriptorControl.DaclProtected))
                text.Append('P');
            if (descriptor.Control.HasFlag(DescriptorControl.DaclAutoInherited))
                text.Append("AI");
            text.AppendJoin("", (descriptor.Dacl ?? []).Select(Format));
        }

        if (descriptor.Control.HasFlag(DescriptorControl.SaclPresent))
            text.Append("S:").AppendJoin("", (descriptor.Sacl ?? []).Select(Format));
        return text.ToString();
    }

    /// <summary>Cuts the text where a new part begins: a letter with a colon, outside of parentheses.</summary>
    private static IEnumerable<(char Part, string Value)> Parts(string text)
    {
        int start = 0;
        for (int i = 1; i <= text.Length; i++)
        {
            bool isNext = i == text.Length || (i + 1 < text.Length && text[i + 1] == ':' && "OGDS".Contains(text[i]));
            if (!isNext)
                continue;
            yield return (text[start], text[(start + 2)..i]);
            start = i;
        }
    }

    private static DescriptorControl ParseControl(string value)
    {
        string flags = value.Split('(')[0];
        return (flags.Contains("AI", StringComparison.Ordinal) ? DescriptorControl.DaclAutoInherited : 0) |
            (flags.StartsWith('P') ? DescriptorControl.DaclProtected : 0);
    }

    private static ImmutableArray<Ace> ParseList(string value)
        => [.. value.Split('(').Skip(1).Select(entry => ParseAce(entry.TrimEnd(')').Split(';')))];

    private static Ace ParseAce(string[] fields)
    {
        var flags = AceFlags.None;
        for (int i = 0; i < fields[1].Length; i += 2)
            flags |= Flags.First(flag => flag.Name == fields[1].Substring(i, 2)).Flag;
        uint mask = fields[2].StartsWith("0x", StringComparison.Ordinal)
            ? uint.Parse(fields[2].AsSpan(2), NumberStyles.HexNumber, CultureInfo.InvariantCulture)
            : Masks.First(known => known.Name == fields[2]).Mask;
        return new Ace((byte)Array.IndexOf(Types, fields[0]), flags, mask, ParseSid(fields[5]));
    }

    private static string Format(Ace ace)
    {
        string flags = string.Concat(Flags.Where(flag => ace.Flags.HasFlag(flag.Flag)).Select(flag => flag.Name));
        string mask = Masks.FirstOrDefault(known => known.Mask == ace.Mask).Name ?? $"0x{ace.Mask:x}";
        return $"({Types[ace.Type]};{flags};{mask};;;{Format(ace.Sid)})";
    }

    private static Sid ParseSid(string text)
        => Names.FirstOrDefault(known => known.Name == text) is { Name: not null } known ? known.Sid : new Sid(text);

    private static string Format(Sid sid) => Names.FirstOrDefault(known => known.Sid == sid).Name ?? sid.Text;
}
