using System.IO;
using System.Linq;

namespace ScoutFs.Soak.Archiver.Property.Disasters;

/// <summary>Other programs leave files all over the stores. They stay there, and must change nothing.</summary>
internal static class StrayFiles
{
    // "*" is the name of an object in the same directory.
    private static readonly string[] Names =
        [".DS_Store", "Thumbs.db", "desktop.ini", ".nfs000000000001", "._*", "*~", "*.bak", "@eaDir/*@SynoEAStream"];

    public static void Run(Drill drill)
    {
        _ = drill.Begin("stray files");
        var (site, prng) = (drill.Site, drill.Prng);
        var witnesses = drill.CreateWitnesses();
        drill.Archive(releases: true);
        foreach (var store in site.Stores)
        {
            foreach (var directory in store.ListKeys().GroupBy(static key => Path.GetDirectoryName(key)!))
            {
                string neighbor = Path.GetFileName(prng.Pick(directory.ToList()));
                string key = Path.Combine(directory.Key, string.Join(neighbor, prng.Pick(Names).Split('*')));
                byte[] bytes = new byte[prng.Pick([0, 1, 6148])];
                prng.Fill(bytes);
                site.Log.Note($"put {bytes.Length} bytes into {key} in {store.Name}");
                store.AddStray(key, bytes);
            }
        }

        var past = drill.Supersede(witnesses);
        drill.Archive(releases: false);
        _ = site.Archiver("clean").Finish();
        new Audit(drill).Restore(past);
        _ = site.Archiver("verify").Finish();
        _ = site.Archiver("status").Finish();
    }
}
