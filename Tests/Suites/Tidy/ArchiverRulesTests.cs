using System.Linq;
using NUnit.Framework;

namespace ScoutFs.Tidy;

/// <summary>The archiver has layers, and nothing bypasses the owners of its invariants.</summary>
public sealed class ArchiverRulesTests
{
    private static SourceFile[] Sources => [.. SourceTree.CSharp.Where(file => ArchiverRules.IsIn(file, ""))];

    [Test]
    public void Layers_Archiver_PointLeft() => Report.None(Layers.Archiver.Check(Sources));

    [Test]
    public void Owners_Archiver_AreNotBypassed() => Report.None(ArchiverRules.Check(Sources, Sources));

    [TestCase("Volumes.IArchiveVolume", "x.ReleaseAsync([], default)")]
    [TestCase("StoreSets.ArchiveView", "x.EraseAsync(\"\", default)")]
    [TestCase("StoreSets.ArchiveStore", "x.EraseAsync(\"\", default)")]
    [TestCase("StoreSets.ArchiveStore", "x.Reserve.DeleteAsync(\"\", default)")]
    [TestCase("StoreSets.ArchiveView", "x as StoreSets.ArchiveStore")]
    [TestCase("StoreSets.ArchiveView", "x is StoreSets.ArchiveStore { IsFirst: true }")]
    [TestCase("StoreSets.ArchiveView", "Ownership.VolumeClaims.RevokeAsync(x, 1, \"\", default)")]
    [TestCase("Tape.Cartridges.MountedTape", "x.RelabelAsync(null, null)")]
    [TestCase("StoreSets.StoreSet", "x.InReadOrder")]
    [TestCase("Settings.CleanSettings", "x.Keep")]
    [TestCase("string", "$\"{x}problems/{x}\"")]
    [TestCase("string", "x.Split('/')")]
    [TestCase("string", "x.LastIndexOf('/')")]
    [TestCase("string", "x.Contains(\"/contents/\")")]
    [TestCase("string", "x.EndsWith(\".map\")")]
    [TestCase("Format.RetentionLimit", "Catalogue.InodeHistory.Of([], x)")]
    public void Owners_Bypassed_IsFound(string type, string expression)
    {
        var planted = new SourceFile(
            ArchiverRules.Folder + "Service/Bypass.cs",
            $"namespace ScoutFs.Archiver.Service; class Bypass {{ object F({type} x) => {expression}; }}");
        Assert.That(ArchiverRules.Check([.. Sources, planted], [planted]), Has.One.Items);
    }
}
