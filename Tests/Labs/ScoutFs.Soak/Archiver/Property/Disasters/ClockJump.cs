using System;
using System.Globalization;
using System.Linq;
using ScoutFs.Soak.Mounted;

namespace ScoutFs.Soak.Archiver.Property.Disasters;

/// <summary>The archiver runs with a wrong clock for a while. No version may expire because of that.</summary>
internal static class ClockJump
{
    private const int SecondsOfDay = 86_400;

    private static readonly int[] Days = [-3650, -400, -31, 31, 400, 3650];

    public static void Run(Drill drill)
    {
        _ = drill.Begin("the archiver's clock jumps");
        var (site, prng) = (drill.Site, drill.Prng);
        var (early, late) = (drill.CreateWitnesses(), drill.CreateWitnesses());
        drill.Archive(releases: true);
        var checkpoint = new Checkpoint(site, drill.Model);

        // Versions end before, during and after the jump. Commands may refuse to work with a wrong clock.
        var past = drill.Supersede(early);
        foreach (string[] clock in prng.Shuffle(Days)[..2].Select(days => Shift(days, shiftsFiles: prng.OneIn(2))))
        {
            if (prng.OneIn(3))
                drill.Archive(releases: false);
            _ = site.ArchiverWith(clock, "run", "--once").Conclude();
            for (int count = prng.NextInt32(3); count > 0; count--)
                _ = site.ArchiverWith(clock, "clean").Conclude();
        }

        past.Add(drill.VersionOf(late[0]));
        drill.Rewrite(late[0]);
        drill.Archive(releases: true);
        _ = site.Archiver("clean").Conclude();

        var audit = new Audit(drill);
        audit.RequireStored(past);
        audit.Restore(past);
        drill.Archive(releases: false);
        _ = audit.Rebuild();
        _ = audit.ReadAll();
        site.Unmount();
        checkpoint.Return();
    }

    // The environment in which libfaketime shifts a program's calendar, and optionally the times that stat returns.
    private static string[] Shift(int days, bool shiftsFiles)
    {
        string[] variables =
        [
            "LD_PRELOAD=/usr/$LIB/faketime/libfaketime.so.1", $"FAKETIME={days:+0;-0}d",
            "FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0",
            .. shiftsFiles ? Array.Empty<string>() : ["NO_FAKE_STAT=1"],
        ];
        string date = new Programs().Run("env", [.. variables, "date", "+%s"]);
        long now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        return long.TryParse(date, CultureInfo.InvariantCulture, out long seconds)
            && Math.Abs(seconds - now - (long)days * SecondsOfDay) < SecondsOfDay
            ? variables
            : throw new SoakFailure($"The clock cannot be shifted. Install faketime, or use --without clocks.\n{date}");
    }
}
