using System;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Tests.Stores;

[TestFixture]
internal sealed class StoreTrafficTests
{
    [Test]
    public async Task Metrics_OfABucket_MatchWhatTheServiceSaw()
    {
        using var server = new ScriptedS3();
        server.Respond = request => ScriptedS3.Response(200, request[0] == 'G' ? "abc" : "");
        using var store = server.OpenStore(TimeSpan.FromMinutes(1));

        await StoreTraffic.For("scrub", end => store.ReadTextAsync("reserve", end))(default);
        await store.WriteTextAsync("reserve", "12345", default);

        Assert.That(server.Requests, Has.Count.EqualTo(2));
        Assert.That(
            store.Traffic.Metrics.Where(one => one.Value > 0)
                .Select(one => $"{one.Labels[1].Value} {one.Name} {one.Value}"),
            Is.EquivalentTo([
                "scrub store_requests 1", "scrub store_read_bytes 3",
                "other store_requests 1", "other store_written_bytes 5"]));
    }
}
