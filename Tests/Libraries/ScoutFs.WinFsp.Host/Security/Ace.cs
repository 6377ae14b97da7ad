namespace ScoutFs.WinFsp.Host.Security;

/// <summary>One entry of an access control list.</summary>
/// <param name="Type">0 allows, 1 denies, 2 audits.</param>
/// <param name="Flags">Who inherits it; what an audit entry reports.</param>
public readonly record struct Ace(byte Type, AceFlags Flags, uint Mask, Sid Sid);
