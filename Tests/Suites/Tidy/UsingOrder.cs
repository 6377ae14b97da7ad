using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ScoutFs.Tidy;

/// <summary>The order of using directives, which is the only style rule that the build does not enforce.</summary>
public static class UsingOrder
{
    /// <summary>Namespaces come first, then static types, then aliases; System leads each group.</summary>
    public static IEnumerable<Violation> Check(SourceFile file)
        => from pair in file.Root.Usings.Zip(file.Root.Usings.Skip(1))
           where StringComparer.OrdinalIgnoreCase.Compare(Key(pair.First), Key(pair.Second)) > 0
           select file.At(pair.Second, "the usings are not sorted: dotnet run build.cs format");

    private static string Key(UsingDirectiveSyntax directive)
    {
        if (directive.Alias is { } alias)
            return $"2 {alias.Name}";
        string name = directive.NamespaceOrType.ToString();
        return (directive.StaticKeyword.Text == "static" ? "1" : "0") + (name.Split('.')[0] == "System" ? "0" : "1")
            + name;
    }
}
