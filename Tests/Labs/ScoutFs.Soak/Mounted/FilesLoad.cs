using System;
using System.Globalization;
using System.IO;
using System.Linq;
using ScoutFs.Testing.FileScripts;

namespace ScoutFs.Soak.Mounted;

/// <summary>Creates, extends, saves, renames and removes many files, and syncs some.</summary>
/// <remarks>A volume commits everything that was done before it, in order. So after a crash the files are as they were
/// after one of the steps: the last that was synced, or a later one.</remarks>
internal sealed class FilesLoad(LoadPlace place) : Load(place)
{
    private const int WriterCount = 4;

    private ulong _seed;

    private string LedgerPath => Path.Combine(Place.Outside, "ledger");

    /// <inheritdoc/>
    public override bool HasWork => File.Exists(LedgerPath + ".0");

    /// <inheritdoc/>
    public override void Work()
    {
        _seed = Place.Prng.NextUInt64();
        for (int i = 0; i < WriterCount; i++)
            _ = Place.Programs.Run("mkdir", $"{Place.Mounted}/{i}");
        _ = Place.Programs.Run("sync", Place.Mounted);
        _ = Place.Programs.Run(
            Environment.ProcessPath!,
            Writer.Verb,
            "files",
            Place.Mounted,
            LedgerPath,
            _seed.ToString(CultureInfo.InvariantCulture),
            WriterCount.ToString(CultureInfo.InvariantCulture));
    }

    /// <inheritdoc/>
    public override string Verify()
    {
        long steps = 0;
        long later = 0;
        for (int i = 0; i < WriterCount; i++)
        {
            string directory = $"{Place.Mounted}/{i}";
            string path = $"{LedgerPath}.{i}";
            if (!File.Exists(path))
                continue;
            using (var ledger = new Ledger(path))
            {
                var found = Directory.EnumerateFiles(directory)
                    .ToDictionary(file => Path.GetFileName(file), File.ReadAllBytes, StringComparer.Ordinal);
                long step = FileScriptJudge.Find(found, _seed + (ulong)i, ledger.Safe, ledger.Begun, out string why)
                    ?? throw new SoakFailure(
                        $"{directory} matches no step from {ledger.Safe}, which was synced, to {ledger.Begun}:\n{why}");
                steps += ledger.Safe;
                later += step - ledger.Safe;
            }

            File.Delete(path);
        }

        _ = Place.Programs.Run("rm", "-rf", Place.Mounted);
        _ = Place.Programs.Run("mkdir", Place.Mounted);
        return string.Create(CultureInfo.InvariantCulture, $"{steps} synced steps are there, and {later} later ones");
    }
}
