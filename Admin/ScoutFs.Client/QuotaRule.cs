namespace ScoutFs.Client;

/// <summary>The operation that a quota rule limits.</summary>
public enum QuotaOperation
{
    /// <summary>Creating files and directories.</summary>
    CreateFiles = 0,

    /// <summary>Writing file data.</summary>
    Write = 1,
}

/// <summary>The source of one component of the total's name in a quota rule.</summary>
public enum QuotaSource
{
    /// <summary>The literal value in the rule.</summary>
    Literal = 0,

    /// <summary>The project of the file.</summary>
    Project = 1,

    /// <summary>The UID that the operation is charged to.</summary>
    User = 2,

    /// <summary>The GID that the operation is charged to.</summary>
    Group = 3,
}

/// <summary>One component of the name of the total that a rule checks.</summary>
/// <param name="Source">The source of the component.</param>
/// <param name="Value">The literal value, or the value to match if the component is selecting.</param>
/// <param name="IsSelecting">The rule applies only when the source has this value.</param>
public readonly record struct QuotaNumber(QuotaSource Source, ulong Value = 0, bool IsSelecting = false);

/// <summary>A limit on space or file count. If several rules match, the highest priority applies.</summary>
/// <remarks>The volume compares the limit with a total of extended attributes (<see cref="XattrName.InTotal"/>) that
/// your application maintains. A rule is identified by all its fields: to change one, add the new rule and delete the
/// old one.</remarks>
public sealed record QuotaRule
{
    /// <summary>The matching rule with the highest priority applies.</summary>
    public required byte Priority { get; init; }

    /// <summary>What is refused when the total has reached the limit.</summary>
    public required QuotaOperation Operation { get; init; }

    /// <summary>First number of the total's name.</summary>
    public required QuotaNumber First { get; init; }

    /// <summary>Second number.</summary>
    public required QuotaNumber Second { get; init; }

    /// <summary>Third number.</summary>
    public required QuotaNumber Third { get; init; }

    /// <summary>The operation is refused once the total reaches this value.</summary>
    public required ulong Limit { get; init; }

    /// <summary>The total's count is compared, not its sum.</summary>
    public bool IsOfCount { get; init; }
}
