using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.IO;
using System.Linq;
using System.Threading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ScoutFs.Tidy;

/// <summary>Order of the layers inside a project: a folder uses only what is to its left.</summary>
/// <remarks>
/// The sources are compiled once more here, so that a dependency is found however it is written: by a using, a
/// qualified name or an alias. Without global usings, a source must spell the name of a layer to use it, so only those
/// names are bound. Documentation comments may point anywhere.
/// </remarks>
/// <param name="root">The root namespace.</param>
/// <param name="rows">Layers from left to right. Those in one row know nothing of each other.</param>
public sealed class Layering(string root, ImmutableArray<ImmutableArray<string>> rows)
{
    /// <summary>The layer of the sources in a project's own folder.</summary>
    public const string Root = ".";

    /// <summary>Compiles sources against the platform alone, so that their own symbols can be bound.</summary>
    public static CSharpCompilation Compile(IEnumerable<SourceFile> files) => CSharpCompilation.Create(
        "Sources",
        files.Select(file => file.Tree),
        PlatformReferences(),
        new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, allowUnsafe: true));

    /// <summary>Place of a layer from the left, or -1 when it is in no row.</summary>
    public int RankOf(string layer)
    {
        for (int i = 0; i < rows.Length; i++)
        {
            if (rows[i].Contains(layer))
                return i;
        }

        return -1;
    }

    /// <summary>True when code of one layer may name a type of the other.</summary>
    public bool MayUse(string user, string used) => user == used || RankOf(used) < RankOf(user);

    /// <summary>The layer a namespace belongs to, or null when it is none of the layers.</summary>
    public string? LayerOf(string? space)
    {
        if (space == root)
            return Root;
        if (space is null || !space.StartsWith(root + ".", StringComparison.Ordinal))
            return null;
        return space[(root.Length + 1)..].Split('.')[0];
    }

    /// <summary>Every place where a layer uses one that is not to its left.</summary>
    public IEnumerable<Violation> Check(IReadOnlyList<SourceFile> files)
    {
        CSharpCompilation compilation = Compile(files);
        string[] rootTypes =
        [
            .. files.Where(file => LayerOf(file) == Root)
                .SelectMany(file => file.Declarations.OfType<BaseTypeDeclarationSyntax>())
                .Select(type => type.Identifier.Text),
        ];
        return files.SelectMany(file => CheckFile(file, compilation.GetSemanticModel(file.Tree), rootTypes))
            .Distinct();
    }

    private string? LayerOf(SourceFile file)
        => LayerOf(file.Declarations.OfType<BaseNamespaceDeclarationSyntax>().FirstOrDefault()?.Name.ToString());

    private IEnumerable<Violation> CheckFile(SourceFile file, SemanticModel model, string[] rootTypes)
    {
        foreach (UsingDirectiveSyntax directive in file.Root.Usings.Where(one => one.GlobalKeyword != default))
            yield return file.At(directive, "a global using hides which layers a source uses");
        string? user = LayerOf(file);
        if (user is null)
        {
            yield return file.At(0, $"belongs to no layer: its namespace must be {root}.<folder>");
            yield break;
        }

        if (RankOf(user) < 0)
        {
            yield return file.At(0, $"{user} is not in the table of layers (Tests/Suites/Tidy/Layers.cs)");
            yield break;
        }

        // A source names the types of the root namespace without any using.
        string[] forbidden =
        [
            .. rows.SelectMany(row => row).Where(layer => !MayUse(user, layer))
                .SelectMany(layer => layer == Root ? rootTypes : [layer]),
        ];
        foreach (SimpleNameSyntax name in
                 file.NodesWith<SimpleNameSyntax>(forbidden).Where(name => forbidden.Contains(name.Identifier.Text)))
        {
            string? used = LayerOf(SpaceOf(model.GetSymbolInfo(name, CancellationToken.None).Symbol));
            if (used is not null && !MayUse(user, used))
                yield return file.At(name, $"{user} uses {used}, which is not to its left: {name}");
        }
    }

    private static string? SpaceOf(ISymbol? symbol) => symbol switch
    {
        null => null,
        INamespaceSymbol space => space.ToDisplayString(),
        _ => symbol.ContainingNamespace?.ToDisplayString(),
    };

    private static IEnumerable<MetadataReference> PlatformReferences()
        => ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Where(path => Path.GetFileName(path).StartsWith("System.", StringComparison.Ordinal))
            .Select(path => MetadataReference.CreateFromFile(path));
}
