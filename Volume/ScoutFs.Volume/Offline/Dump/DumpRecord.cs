using System.Collections.Generic;
using System.Globalization;

namespace ScoutFs.Volume.Offline.Dump;

/// <summary>One on-disk structure as printable names and values. The instance is reused for each record.</summary>
public sealed class DumpRecord
{
    private readonly List<DumpField> _fields = [];
    private string _prefix = string.Empty;

    /// <summary>The record type: "super", "quorum", "tree", "block", "item", "list_block", "bloom", "problem",
    /// ….</summary>
    public string Kind { get; private set; } = string.Empty;

    /// <summary>The containing structure: "fs_root", "log_trees 1f3a….2 item_root", "server_meta_avail[0]".</summary>
    public string Structure { get; private set; } = string.Empty;

    /// <summary>The fields, in on-disk order.</summary>
    public IReadOnlyList<DumpField> Fields => _fields;

    /// <summary>Adds a number.</summary>
    public void Add(string name, ulong value) =>
        _fields.Add(new DumpField(_prefix + name, value.ToString(CultureInfo.InvariantCulture), IsNumber: true));

    /// <summary>Adds a signed number.</summary>
    public void Add(string name, long value) =>
        _fields.Add(new DumpField(_prefix + name, value.ToString(CultureInfo.InvariantCulture), IsNumber: true));

    /// <summary>Adds a string.</summary>
    public void Add(string name, string value) => _fields.Add(new DumpField(_prefix + name, value, IsNumber: false));

    /// <summary>Starts a new record and clears the previous record's fields.</summary>
    internal void Start(string kind, string structure)
    {
        Kind = kind;
        Structure = structure;
        _fields.Clear();
        _prefix = string.Empty;
    }

    /// <summary>Prefixes the names of subsequent fields, so that they cannot collide with earlier ones.</summary>
    internal void Below(string name) => _prefix = name + ".";
}

/// <summary>A field of a <see cref="DumpRecord"/>.</summary>
/// <param name="Name">The name used in docs/internals/format.md.</param>
/// <param name="Text">Value as text.</param>
/// <param name="IsNumber">The text is a decimal number.</param>
public readonly record struct DumpField(string Name, string Text, bool IsNumber);
