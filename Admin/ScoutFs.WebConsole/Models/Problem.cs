namespace ScoutFs.WebConsole.Models;

/// <summary>Something that an administrator must attend to.</summary>
public sealed record Problem(string Code, string Subject, string Message);
