using System;
using System.IO;
using System.Linq;
using NUnit.Framework;
using ScoutFs.Archiver.Settings;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Tests.Settings;

/// <summary>Several stores, policies and limits in the configuration.</summary>
internal sealed class StoreConfigurationTests
{
    [Test]
    public void Stores_AfterTheKeyStore_KeepTheirOrder()
    {
        var settings = Read("""
            'stores': [{ 'name': 'z', 's3': { 'bucket': 'b' }, 'bandwidth': '2M' }, { 'name': 'a', 'directory': '/c' }],
            'policies': [{ 'path': '/p', 'copies': 2, 'stores': ['z'], 'release': false, 'minAgeHours': 3 }]
            """);
        Assert.That(settings.Stores.Select(store => store.Name), Is.EqualTo(["primary", "z", "a"]));
        Assert.That(settings.Stores[1].BytesPerSecond, Is.EqualTo(2 << 20));
        Assert.That(settings.Release.Copies, Is.EqualTo(3));
        var policy = settings.Release.Policies.Single();
        Assert.That(policy.Stores, Is.EqualTo(["z"]));
        Assert.That(
            policy with { Stores = null },
            Is.EqualTo(new DirectoryPolicy("/p/")
            {
                Copies = 2,
                StatedCopies = 2,
                IsReleased = false,
                MinAge = TimeSpan.FromHours(3),
            }));
    }

    [TestCase("'stores': [{ 'directory': '/c' }]", "needs a name")]
    [TestCase("'stores': [{ 'name': 'c' }]", "stores.0.directory")]
    [TestCase("'stores': [{ 'name': 'primary', 'directory': '/c' }]", "another store")]
    [TestCase("'stores': [{ 'name': 'c', 'directory': '/b/../b/' }]", "overlaps")]
    [TestCase("'stores': [{ 'name': 'c', 'directory': '/b/c' }]", "overlaps")]
    [TestCase("'stores': { 'c': { 'directory': '/c' } }", "list")]
    [TestCase("'stores': [{ 'name': 'c', 'directory': '/c', 'bandwidth': 50 }]", "bytes per second")]
    [TestCase("'stores': [{ 'name': 'c', 'directory': '/c', 'tape': { 'changer': 'x' } }]", "name the drives")]
    [TestCase("'stores': [{ 'name': 'c', 'directory': '/c', 'tape': { 'drives': ['x', 'y'] } }]", "need a changer")]
    [TestCase("'stores': [{ 'name': 'c', 'directory': '/c', 'tape': { 'drives': 'x', 'cacheSize': 9 } }]", "1M")]
    [TestCase("'stores': [{ 'name': 'c', 'tape': { 'drives': 'x' } }]", "stores.0.directory")]
    [TestCase("'release': { 'copies': 2 }", "1..1")]
    [TestCase("'policies': [{ 'path': '/p', 'stores': ['tape'] }]", "primary")]
    [TestCase("'policies': [{ 'path': 'p' }]", "root of the volume")]
    [TestCase("'policies': [{ 'path': '/p/*' }]", "wildcards")]
    [TestCase("'policies': [{ 'path': '/p' }, { 'path': '/p/' }]", "same directory")]
    [TestCase("'policies': [{ 'path': '/p', 'copy': 1 }]", "copies")]
    public void Configuration_InvalidSetting_IsNamedInTheError(string more, string hint) =>
        Assert.That(() => Read(more), Throws.TypeOf<NodeException>().With.Message.Contain(hint));

    private static ArchiverSettings Read(string more)
    {
        string file = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        string json = $"{{ 'volume': '/v', 'store': {{ 'directory': '/b' }}, {more} }}".Replace('\'', '"');
        File.WriteAllText(file, HostPaths.Adapt(json));
        try
        {
            return ArchiverConfiguration.Read(file);
        }
        finally
        {
            File.Delete(file);
        }
    }
}
