using System;

namespace ScoutFs.Declarations;

/// <summary>Something that the product declares, and that the Windows SDK may declare too.</summary>
/// <param name="Owner">The declaring type, with its namespace but without "ScoutFs.".</param>
/// <param name="Name">The constant, field or entry point; "struct" for a structure itself.</param>
/// <param name="Ours">What the compiled code has, for messages.</param>
/// <param name="Condition">Given the SDK's name for it, returns a C++ condition that holds if the two agree.</param>
/// <param name="DefaultName">The SDK's name if the table gives none; null if the table must list it.</param>
internal sealed record Declaration(
    string Owner, string Name, string Ours, Func<string, string> Condition, string? DefaultName = null);
