using System.Collections.Generic;
using NUnit.Framework;
using ScoutFs.Testing.Windows.Crashes;

namespace ScoutFs.Driver.Tests.WinFsp.Crashes;

/// <summary>The judge of crashes finds what it is there for.</summary>
internal sealed class TreeHistoryTests
{
    private static readonly Dictionary<string, SeenFile> Empty = [];
    private static readonly Dictionary<string, SeenFile> Old = Tree((@"\old", File(5, "Hidden", "S1")));
    private static readonly Dictionary<string, SeenFile> Renamed = Tree((@"\new", File(5, "Hidden", "S1")));
    private static readonly Dictionary<string, SeenFile> Secured = Tree((@"\new", File(5, "Hidden", "S2")));

    private TreeHistory _history = null!;

    [SetUp]
    public void MakeHistory()
    {
        _history = new TreeHistory();
        _history.Add("nothing", Empty);
        _history.Add("create", Old);
        _history.Add("rename", Renamed);
        _history.Add("set security", Secured);
    }

    [Test]
    public void Judge_AnyStateSinceTheFlush_IsAllowed()
    {
        Assert.That(Judge(Empty), Is.Null);
        Assert.That(Judge(Old), Is.Null);
        Assert.That(Judge(Secured), Is.Null);
    }

    [Test]
    public void Judge_OlderThanTheFlush_IsALoss()
    {
        _history.Flush();
        Assert.That(Judge(Secured), Is.Null);
        Assert.That(Judge(Renamed), Is.Not.Null);
        Assert.That(Judge(Empty), Is.Not.Null);
    }

    [Test]
    public void Judge_HalfARequest_IsALoss()
    {
        var file = Old[@"\old"];
        Assert.That(Judge(Tree((@"\old", file), (@"\new", file))), Does.Contain("should not be there"));
        Assert.That(Judge(Tree((@"\old", File(5, "None", "S1")))), Does.Contain("attributes"));
        Assert.That(Judge(Tree((@"\old", File(6, "Hidden", "S1")))), Does.Contain("inode"));
    }

    [Test]
    public void Judge_SecurityOfNoRequest_IsALoss()
    {
        Assert.That(Judge(Tree((@"\new", File(5, "Hidden", "plain")))), Does.Contain("security"));
        Assert.That(Judge(Tree((@"\old", File(5, "Hidden", "S2")))), Does.Contain("security"));
    }

    [Test]
    public void Judge_BlocksThatAreCutOff_MayCountAsTheyDid()
    {
        var whole = File(6, "None", "S1");
        var cut = File(6, "None", "S1");
        whole.Parts[SeenFile.SparsePart] = "False";
        cut.Parts[SeenFile.SparsePart] = "True";
        _history.Add("write", Tree((@"\f", whole)));
        _history.Flush();
        _history.Add("resize", Tree((@"\f", cut)));
        _history.Flush();
        Assert.That(Judge(Tree((@"\f", whole))), Is.Null);
        _history.Add("close", Tree((@"\f", cut)));
        _history.Flush();
        Assert.That(Judge(Tree((@"\f", whole))), Does.Contain(SeenFile.SparsePart));
    }

    [Test]
    public void Judge_ContentsThatWereWrittenThrough_MustBeThere()
    {
        var before = Tree((@"\f", File(5, "None", "S1", 1)));
        _history.Add("write", before);
        _history.Flush();
        _history.Add("write through", Tree((@"\f", File(5, "Hidden", "S1", 2))));
        Assert.That(Judge(before), Is.Null);
        _history.FlushContents(5);
        Assert.That(Judge(before), Does.Contain("written through"));
        Assert.That(Judge(Tree((@"\f", File(5, "None", "S1", 2)))), Is.Null);
    }

    private string? Judge(Dictionary<string, SeenFile> found) => _history.Judge(found, _history.Now, out _);

    private static SeenFile File(ulong ino, string attributes, string security, params byte[] contents) => new(
        ino,
        contents,
        new SortedDictionary<string, string> { ["attributes"] = attributes, ["security"] = security });

    private static Dictionary<string, SeenFile> Tree(params (string Path, SeenFile File)[] files)
    {
        var tree = new Dictionary<string, SeenFile>();
        foreach (var (path, file) in files)
            tree.Add(path, file);
        return tree;
    }
}
