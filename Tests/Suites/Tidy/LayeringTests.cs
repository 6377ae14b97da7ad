using System.Collections.Generic;
using System.Linq;
using NUnit.Framework;

namespace ScoutFs.Tidy;

/// <summary>The layers of each project know only what is to their left.</summary>
public sealed class LayeringTests
{
    private const string BlockSource = """
        namespace ScoutFs.Volume.Blocks { public static class Pool { public static int Size => 1; } }
        """;

    private static IEnumerable<string> Projects => Layers.OfProjects.Keys;

    [TestCaseSource(nameof(Projects))]
    public void Layers_OfAProject_PointLeft(string folder)
    {
        SourceFile[] sources = [.. SourceTree.CSharp.Where(file => file.IsBelow(folder))];
        Assert.That(sources, Is.Not.Empty);
        Report.None(Layers.OfProjects[folder].Check(sources));
    }

    [Test]
    public void Layers_ProductProjectWithFolders_AreDeclared() => Assert.That(
        from project in SourceTree.Projects.Where(ProjectRules.IsProduct)
        let folder = project.Path[..^project.Name.Length]
        where !Layers.OfProjects.ContainsKey(folder) && !ArchiverRules.IsIn(project, "")
        where SourceTree.CSharp.Any(file => file.IsBelow(folder) && file.Path != folder + file.Name)
        select folder,
        Is.Empty);

    [TestCase("Low", 1)]
    [TestCase("High", 0)]
    public void Layers_FolderUsesRootType_IsFoundBelowTheRoot(string folder, int count) => Assert.That(
        new Layering("P", [["Low"], [Layering.Root], ["High"]]).Check(
        [
            new SourceFile("a.cs", "namespace P { class Program { } }"),
            new SourceFile("b.cs", $"namespace P.{folder} {{ class B {{ Program p; }} }}"),
        ]).Count(),
        Is.EqualTo(count));

    [TestCase("using ScoutFs.Volume.Blocks; namespace ScoutFs.Volume.Format { class A { int F => Pool.Size; } }")]
    [TestCase("namespace ScoutFs.Volume.Format { class A { int F => ScoutFs.Volume.Blocks.Pool.Size; } }")]
    [TestCase("namespace ScoutFs.Volume.Format { class A { int F => Blocks.Pool.Size; } }")]
    [TestCase("using P = ScoutFs.Volume.Blocks.Pool; namespace ScoutFs.Volume.Format { class A { int F => P.Size; } }")]
    [TestCase("using static ScoutFs.Volume.Blocks.Pool; namespace ScoutFs.Volume.Format { class A { int F = Size; } }")]
    [TestCase("global using ScoutFs.Volume.Blocks; namespace ScoutFs.Volume.Btrees { class A { } }")]
    public void Layers_FormatCanUseBlocks_IsFound(string text) => Assert.That(Check(text), Is.Not.Empty);

    [TestCase("using ScoutFs.Volume.Blocks; namespace ScoutFs.Volume.Btrees { class A { int F => Pool.Size; } }")]
    [TestCase("namespace ScoutFs.Volume.Format { class A { int Blocks => 1; int F => Blocks; } }")]
    [TestCase("namespace ScoutFs.Volume.Format { /** <see cref=\"Blocks.Pool\"/> */ class A { } }")]
    public void Layers_PointingLeft_AreAllowed(string text) => Assert.That(Check(text), Is.Empty);

    [TestCase("namespace ScoutFs.Volume { class A { } }")]
    [TestCase("namespace ScoutFs.Volume.Elsewhere { class A { } }")]
    public void Layers_UnknownLayer_IsFound(string text) => Assert.That(Check(text), Has.Count.EqualTo(1));

    [TestCase("Offline", "Srch", true)]
    [TestCase("Srch", "Offline", false)]
    [TestCase("Srch", "Quota", false)]
    [TestCase("Mounting", "Offline", false)]
    [TestCase("Forest", "Forest", true)]
    [TestCase("Primitives", "Format", false)]
    public void MayUse_TwoLayers_FollowsTheRows(string user, string used, bool expected)
        => Assert.That(Layers.Engine.MayUse(user, used), Is.EqualTo(expected));

    private static List<Violation> Check(string text) =>
    [
        .. Layers.Engine.Check([new SourceFile("a.cs", text), new SourceFile("b.cs", BlockSource)]),
    ];
}
