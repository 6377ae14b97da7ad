using System;
using System.Globalization;
using System.Linq;
using System.Text;
using ScoutFs.Archiver.Simulation.Hosts;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Workloads;

/// <summary>Sets up the stores and the first volume of a world.</summary>
internal static class Installation
{
    private const string MarkKey = "scoutfs-archive.json";

    private static readonly string[] Names = ["primary", "second", "third"];

    /// <summary>Adds empty stores, or with a format, those that an earlier release has initialized.</summary>
    public static void Prepare(World world, Node node, int storeCount, int? format)
    {
        world.Scheduler.Log($"{storeCount} stores, format {format?.ToString(CultureInfo.InvariantCulture) ?? "new"}");
        world.Site.Stores.AddRange(Names.Take(storeCount).Select(name => new SimStore(name)));
        _ = world.Site.AddVolume();
        world.Guarantees.Retention = TimeSpan.FromDays(node.KeepDays ?? 30);
        if (format is null)
            return;
        string mark = $"{{\"format\":{format},\"id\":\"{world.Choices.NextGuid():n}\"}}";
        world.Site.Stores[0].Replace(MarkKey, new SimObject(Encoding.UTF8.GetBytes(mark), 0));
    }
}
