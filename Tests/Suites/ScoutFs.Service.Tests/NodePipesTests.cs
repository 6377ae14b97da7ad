using System.IO;
using NUnit.Framework;
using ScoutFs.AdminApi;
using ScoutFs.Platform.Hosts;

namespace ScoutFs.Service.Tests;

internal sealed partial class NodePipesTests
{
    private const string Protected = @"\\.\pipe\ProtectedPrefix\Administrators\scoutfs-new";

    [Test]
    public void PathOf_PrivilegedNode_HasTheProtectedPrefixAndAnAlias()
    {
        Assert.That(NodePipes.PathOf("new", isPrivileged: true), Is.EqualTo(Protected));
        Assert.That(NodePipes.NameOf(Protected), Is.EqualTo(@"ProtectedPrefix\Administrators\scoutfs-new"));
        Assert.That(NodePipes.AliasOf(Protected), Is.EqualTo(@"\\.\pipe\scoutfs-new"));
        Assert.That(NodePipes.AliasOf(NodePipes.PathOf("new", isPrivileged: false)), Is.Null);
    }

    [Test]
    public void List_NodesOfTwoReleases_FindsEachOnce()
    {
        var state = Directory.CreateTempSubdirectory("scoutfs-");
        try
        {
            // A node of version 0.1.0 writes this file, and its clients read only this folder.
            string nodes = StateDirectory.Prepare(state.FullName, "nodes");
            File.WriteAllText(Path.Combine(nodes, "old"), "");
            using (NodePipes.Publish(state.FullName, Protected))
            {
                Assert.That(NodePipes.List([state.FullName]), Is.EqualTo(new[] { Protected, @"\\.\pipe\scoutfs-old" }));
                Assert.That(File.Exists(Path.Combine(nodes, "new")), Is.True);
            }

            Assert.That(NodePipes.List([state.FullName]), Is.EqualTo(new[] { @"\\.\pipe\scoutfs-old" }));
        }
        finally
        {
            state.Delete(recursive: true);
        }
    }
}
