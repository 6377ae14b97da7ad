using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ScoutFs.Tidy;

/// <summary>Rules about one C# source at a time.</summary>
public static class CSharpRules
{
    /// <summary>Longest source that needs no reason.</summary>
    public const int MaxLines = 800;

    private const string CoreFolder = "Volume/ScoutFs.Volume/";

    /// <summary>Declares the API of a package, whose names are given.</summary>
    private const string ForeignNamesFolder = "Driver/WinFsp.Reference/";

    /// <summary>Words that say nothing about what a type is. Plurals count as well.</summary>
    private static readonly ImmutableArray<string> BannedSuffixes =
        ["Manager", "Helper", "Helpers", "Util", "Utils", "Utility", "Info", "Data", "Handler", "Base"];

    /// <summary>Folders whose code may be unsafe: bytes become structs, or the operating system is called.</summary>
    private static readonly ImmutableArray<string> UnsafeFolders =
    [
        CoreFolder + "Primitives/", CoreFolder + "Blocks/", "Volume/ScoutFs.Devices/", "Driver/ScoutFs.Driver.Fuse/",
        "Driver/ScoutFs.Driver.WinFsp/", "Platform/ScoutFs.Platform/", "Archiver/ScoutFs.Tape/Scsi/", "Tests/",
        "Benchmarks/",
    ];

    /// <summary>Sources that hold a family of small types under the name of their topic, with the topic.</summary>
    private static readonly ImmutableDictionary<string, string> TopicFiles = new Dictionary<string, string>
    {
        [CoreFolder + "Primitives/LittleEndian.cs"] = "the integers Le16, Le32, Le64 and LeI64",
        [CoreFolder + "Format/"] = "structures that occur together on disk share a file",
        [CoreFolder + "Offline/Check/CheckContract.cs"] = "what the parts of the checker agree on",
        ["build.cs"] = "a program without a type",
        ["Benchmarks/compare/report.cs"] = "another one",
    }.ToImmutableDictionary();

    /// <summary><c>unsafe</c>, and casts of memory to other types, stay in the few folders made for them.</summary>
    public static IEnumerable<Violation> UnsafeCode(SourceFile file)
    {
        if (UnsafeFolders.Any(file.IsBelow))
            yield break;
        foreach (SyntaxToken token in file.NodesWith<SyntaxNode>("unsafe").SelectMany(node => node.ChildTokens()))
        {
            if (token.IsKind(SyntaxKind.UnsafeKeyword))
                yield return file.At(token, "unsafe code outside Primitives, Blocks, Devices and the front ends");
        }

        foreach (MemberAccessExpressionSyntax access in
                 file.NodesWith<MemberAccessExpressionSyntax>("Unsafe", "MemoryMarshal"))
        {
            string call = $"{access.Expression}.{access.Name.Identifier.Text}";
            if (call.StartsWith("Unsafe.As", StringComparison.Ordinal) ||
                call.StartsWith("Unsafe.Read", StringComparison.Ordinal) ||
                call is "MemoryMarshal.AsRef" or "MemoryMarshal.Cast" or "MemoryMarshal.Read" or "MemoryMarshal.Write")
                yield return file.At(access, $"{call}: structs are reached through Primitives.Disk only");
        }
    }

    /// <summary>The product opens existing devices for writing only through <c>DeviceGuard</c>.</summary>
    public static IEnumerable<Violation> GuardedWrites(SourceFile file)
        => from name in file.NodesWith<MemberAccessExpressionSyntax>("ForWriting", "ReadWrite")
           where ProjectRules.IsProduct(file) && !file.IsBelow("Volume/ScoutFs.Devices/")
               && file.Path != "Cluster/ScoutFs.Cluster.Runtime/Liveness/DeviceGuard.cs"
           let type = name.Expression.ToString().Split('.')[^1]
           where $"{type}.{name.Name}" is "DeviceOpenOptions.ForWriting" or "DeviceAccess.ReadWrite"
           select file.At(name, $"{name}: use DeviceGuard, or BlockDevices.OpenNewImage for a new file");

    /// <summary>Tests use <c>FakeTimeProvider</c> or a clock of <c>Tests/Libraries</c>, and declare none.</summary>
    /// <remarks>The archiver's simulator has one for each process, whose timers stop with that process.</remarks>
    public static IEnumerable<Violation> TestClocks(SourceFile file)
        => from type in file.NodesWith<BaseTypeSyntax>("TimeProvider")
           where file.IsBelow("Tests/") && !file.IsBelow("Tests/Libraries/")
           where file.Path != "Tests/Labs/ScoutFs.Archiver.Simulation/Scheduling/SimClock.cs"
           where type.Type.GetLastToken().Text is "TimeProvider" or "FakeTimeProvider"
           select file.At(type, "a clock of its own: use FakeTimeProvider, SimTime or a clock of ScoutFs.Testing.Time");

    /// <summary>The argument of <c>UnionWith</c> is a collection expression or a query, and so no
    /// <c>HashSet</c>.</summary>
    /// <remarks>On .NET 11.0.0, a <c>HashSet</c> whose items were all removed throws IndexOutOfRangeException if it is
    /// joined with another that has much unused capacity.</remarks>
    public static IEnumerable<Violation> SetUnions(SourceFile file)
        => from call in file.NodesWith<InvocationExpressionSyntax>("UnionWith", "SymmetricExceptWith")
           where NameOf(call) is "UnionWith" or "SymmetricExceptWith"
           let items = call.ArgumentList.Arguments[0].Expression
           where items is not (CollectionExpressionSyntax or QueryExpressionSyntax)
               && NameOf(items) is not ("Select" or "SelectMany" or "Where" or "Except" or "OfType")
           select file.At(call, "UnionWith can throw on .NET 11.0.0 if its argument is a HashSet: pass [.. items]");

    /// <summary>Whoever silences the compiler says why: on the pragma's line, or in the attribute.</summary>
    public static IEnumerable<Violation> Suppressions(SourceFile file)
    {
        foreach (SyntaxTrivia trivia in file.Root.DescendantTrivia(node => node.ContainsDirectives))
        {
            if (trivia.GetStructure() is PragmaWarningDirectiveTriviaSyntax pragma &&
                pragma.DisableOrRestoreKeyword.IsKind(SyntaxKind.DisableKeyword) &&
                !pragma.EndOfDirectiveToken.LeadingTrivia.ToString().Contains("// ", StringComparison.Ordinal) &&
                !pragma.ToFullString().Contains("// ", StringComparison.Ordinal))
                yield return file.At(pragma, "#pragma warning disable without a reason behind //");
            if (trivia.GetStructure() is NullableDirectiveTriviaSyntax nullable)
                yield return file.At(nullable, "#nullable: null checks are on everywhere");
        }

        foreach (AttributeSyntax attribute in file.NodesWith<AttributeSyntax>("SuppressMessage"))
        {
            if (attribute.Name.ToString() is "SuppressMessage" or "UnconditionalSuppressMessage" &&
                !attribute.ToString().Contains("Justification", StringComparison.Ordinal))
                yield return file.At(attribute, "SuppressMessage without a Justification");
        }
    }

    /// <summary>Type names end in what the type is.</summary>
    public static IEnumerable<Violation> TypeNames(SourceFile file)
    {
        if (file.IsBelow(ForeignNamesFolder))
            yield break;
        foreach (SyntaxToken name in DeclaredTypes(file.Root).Select(IdentifierOf))
        {
            string? suffix = BannedSuffixes.FirstOrDefault(
                banned => name.Text.EndsWith(banned, StringComparison.Ordinal));
            if (suffix is not null)
                yield return file.At(name, $"type {name.Text}: “{suffix}” does not say what it is");
        }
    }

    /// <summary>
    /// A source is named after its main type; what follows a dot names the part or the operating system
    /// (<c>RawBlockDevice.Linux.cs</c>).
    /// </summary>
    public static IEnumerable<Violation> FileNames(SourceFile file)
    {
        if (TopicFiles.Keys.Any(topic => file.Path == topic || (topic.EndsWith('/') && file.IsBelow(topic))))
            yield break;
        string expected = file.Name[..file.Name.IndexOf('.', StringComparison.Ordinal)];
        List<string> types = [.. DeclaredTypes(file.Root).Select(type => IdentifierOf(type).Text)];
        if (types.Count > 0 && !types.Contains(expected))
            yield return file.At(0, $"declares {string.Join(", ", types)} but no {expected}");
    }

    /// <summary>Product namespaces are the project's name and the folders below it.</summary>
    public static IEnumerable<Violation> Namespaces(SourceFile file, string project, string projectFolder)
    {
        string folder = file.Path[..(file.Path.LastIndexOf('/') + 1)];
        string below = folder[projectFolder.Length..].TrimEnd('/').Replace('/', '.');
        string expected = below.Length == 0 ? project : project + "." + below;
        foreach (BaseNamespaceDeclarationSyntax space in file.Declarations.OfType<BaseNamespaceDeclarationSyntax>())
        {
            if (space.Name.ToString() != expected)
                yield return file.At(space, $"namespace {space.Name}, the folder asks for {expected}");
        }
    }

    /// <summary>Counts the lines of each top-level type, over all its partial declarations.</summary>
    /// <returns>For each full name, the lines and the first declaration.</returns>
    public static Dictionary<string, (int Lines, SourceFile File)> TypeLengths(IEnumerable<SourceFile> files) => files
        .SelectMany(file => DeclaredTypes(file.Root).Select(type => (File: file, Type: type)))
        .GroupBy(part => $"{(part.Type.Parent as BaseNamespaceDeclarationSyntax)?.Name}.{IdentifierOf(part.Type)}")
        .ToDictionary(
            parts => parts.Key,
            parts => (parts.Sum(part => LinesOf(part.File, part.Type)), parts.First().File));

    /// <summary>A long file or type must be split, unless the table gives the type a higher limit.</summary>
    public static IEnumerable<Violation> Length(
        IReadOnlyCollection<SourceFile> files, IReadOnlyDictionary<string, int> limits) =>
    [
        .. files.Where(file => file.Lines.Length - 1 > MaxLines)
            .Select(file => file.At(0, $"{file.Lines.Length - 1} lines, more than {MaxLines}")),
        .. TypeLengths(files).Where(type => type.Value.Lines > limits.GetValueOrDefault(type.Key, MaxLines))
            .Select(type => type.Value.File.At(0, $"type {type.Key} has {type.Value.Lines} lines in all its parts")),
    ];

    /// <summary>
    /// Everything in the core that another type can see is documented. The compiler asks this of public members only.
    /// </summary>
    public static IEnumerable<Violation> Documentation(SourceFile file)
    {
        foreach (MemberDeclarationSyntax member in file.Declarations)
        {
            if (member is BaseNamespaceDeclarationSyntax || !IsVisible(member))
                continue;
            bool isDocumented = member.GetLeadingTrivia().Any(
                trivia => trivia.IsKind(SyntaxKind.SingleLineDocumentationCommentTrivia));
            if (!isDocumented)
                yield return file.At(member, $"no documentation: {Headline(member)}");
        }
    }

    /// <summary>Fixtures are named after their type, tests are <c>Subject_Condition_Result</c>.</summary>
    public static IEnumerable<Violation> TestNames(SourceFile file)
    {
        foreach (MethodDeclarationSyntax method in file.Declarations.OfType<MethodDeclarationSyntax>().Where(IsTest))
        {
            string[] parts = method.Identifier.Text.Split('_');
            if (parts.Length != 3 || parts.Any(part => part.Length == 0 || !char.IsAsciiLetterUpper(part[0])))
                yield return file.At(
                    method.Identifier, $"test {method.Identifier.Text}: not Subject_Condition_Result");
            if (method.Parent is TypeDeclarationSyntax fixture && !fixture.Identifier.Text.EndsWith(
                    "Tests", StringComparison.Ordinal))
                yield return file.At(
                    fixture.Identifier, $"fixture {fixture.Identifier.Text}: name it after its type + Tests");
        }
    }

    /// <summary>A test does not return because of its host, which would count as a pass.</summary>
    public static IEnumerable<Violation> EarlyReturns(SourceFile file)
        => from guard in file.NodesWith<IfStatementSyntax>("OperatingSystem.Is", "Environment.IsPrivilegedProcess")
           where guard.Statement is ReturnStatementSyntax { Expression: null }
           where guard.Parent?.Parent is MethodDeclarationSyntax method && IsTest(method)
           select file.At(guard, "the test passes without testing: leave it out of the cases on such a host");

    /// <summary>Types declared directly in the file, not inside other types.</summary>
    public static IEnumerable<MemberDeclarationSyntax> DeclaredTypes(CompilationUnitSyntax root)
        => root.DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax)
            .OfType<MemberDeclarationSyntax>()
            .Where(member => member is BaseTypeDeclarationSyntax or DelegateDeclarationSyntax);

    /// <summary>Name of a declared type.</summary>
    public static SyntaxToken IdentifierOf(MemberDeclarationSyntax type) => type switch
    {
        BaseTypeDeclarationSyntax declaration => declaration.Identifier,
        DelegateDeclarationSyntax declaration => declaration.Identifier,
        _ => throw new ArgumentException("not a type", nameof(type)),
    };

    private static bool IsTest(MethodDeclarationSyntax method)
        => method.AttributeLists.SelectMany(list => list.Attributes).Any(
            attribute => attribute.Name.ToString() is "Test" or "TestCase" or "TestCaseSource" or "Theory");

    private static int LinesOf(SourceFile file, SyntaxNode node)
        => file.Text.AsSpan(node.SpanStart, node.Span.Length).Count('\n') + 1;

    private static bool IsVisible(MemberDeclarationSyntax member)
    {
        for (SyntaxNode? node = member; node is MemberDeclarationSyntax declaration; node = node.Parent)
        {
            if (declaration is BaseNamespaceDeclarationSyntax)
                break;
            bool isDefaultVisible = declaration is EnumMemberDeclarationSyntax ||
                declaration.Parent is InterfaceDeclarationSyntax or CompilationUnitSyntax or
                    BaseNamespaceDeclarationSyntax;
            bool hasAccess = declaration.Modifiers.Any(
                token => token.Kind() is SyntaxKind.PublicKeyword or SyntaxKind.InternalKeyword
                    or SyntaxKind.ProtectedKeyword);
            bool isPrivate = declaration.Modifiers.Any(SyntaxKind.PrivateKeyword);
            if (isPrivate || !(isDefaultVisible || hasAccess))
                return false;
        }

        return true;
    }

    private static string Headline(MemberDeclarationSyntax member) => member switch
    {
        BaseTypeDeclarationSyntax type => type.Identifier.Text,
        DelegateDeclarationSyntax type => type.Identifier.Text,
        MethodDeclarationSyntax method => method.Identifier.Text,
        PropertyDeclarationSyntax property => property.Identifier.Text,
        EventDeclarationSyntax property => property.Identifier.Text,
        ConstructorDeclarationSyntax constructor => constructor.Identifier.Text + " (constructor)",
        EnumMemberDeclarationSyntax value => value.Identifier.Text,
        BaseFieldDeclarationSyntax field => string.Join(
            ", ", field.Declaration.Variables.Select(variable => variable.Identifier.Text)),
        _ => member.Kind().ToString(),
    };

    private static string? NameOf(ExpressionSyntax call)
        => (call as InvocationExpressionSyntax)?.Expression switch
        {
            MemberAccessExpressionSyntax method => method.Name.Identifier.Text,
            MemberBindingExpressionSyntax method => method.Name.Identifier.Text,
            _ => null,
        };
}
