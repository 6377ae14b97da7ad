using System;
using System.CommandLine;
using System.IO;
using System.Linq;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Format;
using ScoutFs.Archiver.Ownership;
using ScoutFs.Archiver.Planning;
using ScoutFs.Archiver.Replication;
using ScoutFs.Archiver.Retention;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.StoreSets;
using ScoutFs.Archiver.Volumes;
using ScoutFs.Hosting;
using ScoutFs.Platform.Files;
using ScoutFs.Platform.Permissions;
using ScoutFs.Platform.Text;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>init</c>: writes a minimal configuration and initializes the stores.</summary>
internal static class InitCommand
{
    private static readonly JsonWriterOptions Readable =
        new() { Indented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The command.</summary>
    public static Command Create(ArchiverHost host)
    {
        var volume = new Argument<string?>("VOLUME")
        {
            Description = "Directory where the volume is mounted.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var store = new Argument<string?>("ARCHIVE")
        {
            Description = "Directory for the copies, on a different disk from the volume; or s3://BUCKET/PREFIX.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var endpoint = new Option<string?>("--endpoint")
        {
            Description = "URL of an S3 service, such as https://s3.example.org. [default: Amazon S3]",
            HelpName = "URL",
        };
        var region = new Option<string?>("--region")
        {
            Description = "Region of an S3 service. [default: us-east-1]",
            HelpName = "REGION",
        };
        var replace = new Option<string[]>("--replace")
        {
            Description = "Reinitialize a store that is empty because it was replaced. It is filled from the others.",
            HelpName = "STORE",
        };
        var abandon = new Option<string[]>("--abandon")
        {
            Description = "Remove a lost store, although offline files have no copy in the remaining stores.",
            HelpName = "STORE",
        };
        var takeOver = new Option<bool>("--take-over")
        {
            Description = "Archive a volume that belongs to another archive. Its offline files still need that one.",
        };
        var config = ArchiverSession.ConfigOption();
        var command = new Command(
            "init",
            "Writes a configuration and initializes an archive. Without VOLUME and ARCHIVE it sets up the stores of "
            + "the existing configuration: run it whenever you have added, removed or reordered them.")
        {
            volume, store, endpoint, region, replace, abandon, takeOver, config,
        };
        command.SetAction((parse, cancellationToken) => RunAsync(
            host,
            Path.GetFullPath(parse.GetValue(config) ?? ArchiverConfiguration.DefaultFile),
            parse.GetValue(volume),
            parse.GetValue(store),
            parse.GetValue(endpoint),
            parse.GetValue(region),
            parse.GetValue(replace) ?? [],
            parse.GetValue(abandon) ?? [],
            parse.GetValue(takeOver),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        ArchiverHost host,
        string file,
        string? volume,
        string? store,
        string? endpoint,
        string? region,
        string[] replaced,
        string[] abandoned,
        bool takesOver,
        CancellationToken cancellationToken)
    {
        bool isNew = volume is not null;
        if (isNew && File.Exists(file))
        {
            throw new NodeException(
                $"The configuration {file} already exists. Edit it, then run \"scoutfs-archiver init\" without VOLUME "
                + "and ARCHIVE to initialize the archive that it names.");
        }

        if (isNew && store is null)
            throw new NodeException("ARCHIVE is missing. Specify a directory or s3://BUCKET/PREFIX.", ExitCodes.Usage);
        if (isNew)
            TrustedPaths.WriteNewFile(file, "configuration file", Describe(volume!, store!, endpoint, region));
        try
        {
            return await SetUpAsync(host, file, replaced, abandoned, takesOver, isNew, cancellationToken);
        }
        catch when (isNew)
        {
            File.Delete(file);
            throw;
        }
    }

    private static async Task<int> SetUpAsync(
        ArchiverHost host,
        string file,
        string[] replaced,
        string[] abandoned,
        bool takesOver, bool isNewFile,
        CancellationToken cancellationToken)
    {
        var settings = host.ReadSettings(file);
        foreach (var store in settings.Stores.Where(store => store.Bucket is null))
            await host.RequireOffVolumeAsync(store.Directory, settings.Volume, cancellationToken);
        using var setup = new StoreSetup(settings.Stores, host.OpenStore, host.Time);
        await setup.InspectAsync(replaced, cancellationToken);
        if (setup.IsNewArchive && !takesOver)
            await RecoverMarkAsync(host, settings, setup, cancellationToken);
        using var volume = await FindVolumeAsync(host, settings.Volume, setup.Mark.Id, takesOver, cancellationToken);
        string? owner = volume is null ? null : await ArchiveAccess.FindOwnerAsync(volume, cancellationToken);
        if (owner is not null && !takesOver)
            throw new NodeException(ArchiveAccess.DescribeOwner(owner, settings.Store.Location));
        if (volume is not null)
        {
            await setup.RequireRemovableAsync(volume, abandoned, cancellationToken);
            foreach (string warning in PathWarnings.List(settings))
                await Console.Error.WriteLineAsync(NameText.Escape(warning));
        }

        var stores = await setup.ApplyAsync(cancellationToken);
        foreach (var (location, isNew) in stores)
            Console.WriteLine($"{(isNew ? "Initialized the archive in" : "There is an archive in")} {location}.");

        if (setup.HasFirst)
        {
            using var set = await host.OpenStoresAsync(settings, cancellationToken);
            await RecordRetentionAsync(volume, set.First, settings.Clean, isNewFile, cancellationToken);
        }

        // A new archive marks its volume now, so that a second one is refused before it is created.
        if (volume is not null && (owner is not null || setup.IsNewArchive))
        {
            try
            {
                using var set = await host.OpenStoresAsync(settings, cancellationToken);
                await ArchiveAccess.TakeOverAsync(volume, set.First, cancellationToken);
            }
            catch (VolumeCallException) when (owner is null)
            {
                // This user or mount cannot write to the volume. The first "run" marks it.
            }
        }

        if (owner is not null)
            Console.WriteLine($"Took the volume over. Files that are offline now still need the archive {owner}.");
        foreach (string name in setup.Removed)
        {
            string which = settings.Stores.Any(store => store.Name == name) ? "store that used to be" : "store";
            Console.WriteLine(NameText.Escape(
                $"The {which} \"{name}\" is no longer part of the archive. It may have the only copy of offline files: "
                + "keep its data until \"scoutfs-archiver verify\" finds no fault."));
        }

        foreach (string fault in setup.Unavailable)
            await Console.Error.WriteLineAsync(NameText.Escape($"{fault} It was not set up."));
        if (OperatingSystem.IsWindows())
        {
            var directories = settings.Stores.Where(store => store.Bucket is null).Select(store => store.Location);
            await DaemonAccess.ReportAsync(settings.Volume, directories, cancellationToken);
        }

        Console.WriteLine($"The configuration is {file}. Start archiving with \"scoutfs-archiver run\".");
        return setup.Unavailable.Count == 0 ? ExitCodes.Success : ExitCodes.Failed;
    }

    // If the store has only lost its mark, the volume knows the archive's ID.
    private static async Task RecoverMarkAsync(
        ArchiverHost host, ArchiverSettings settings, StoreSetup setup, CancellationToken cancellationToken)
    {
        using var any = await FindVolumeAsync(host, settings.Volume, setup.Mark.Id, false, cancellationToken);
        if (any is null || await ArchiveAccess.FindOwnerAsync(any, cancellationToken) is not { } id)
            return;
        using var volume = await host.OpenVolumeAsync(settings.Volume, id, cancellationToken);
        if (await setup.TryRecoverMarkAsync(volume, id, cancellationToken))
            Console.WriteLine(
                $"The store has this volume's archive, but had lost {StoreMark.Key}. It is written again.");
    }

    private static async Task RecordRetentionAsync(
        IArchiveVolume? volume, ArchiveStore store, CleanSettings settings, bool isNewFile, CancellationToken end)
    {
        // A new configuration says nothing about what the archivers of an existing archive have kept.
        bool isUnknown = isNewFile && await ArchiveRetention.ReadAsync(volume, store, end) is null
            && (await VolumeRecord.ListNumbersAsync(store, end)).Count > 0;
        var retention = isUnknown ? ArchiveRetention.Unknown : await ArchiveRetention.FindAsync(
            volume, store, settings, end);
        try
        {
            await retention.WriteAsync(null, store, "", end);
        }
        catch (StoreException exception)
        {
            // A read-only store must remain usable for a rebuild.
            await Console.Error.WriteLineAsync(
                NameText.Escape($"Set clean.keepDays before cleaning. {exception.Message}"));
        }

        if (retention.FindNotice(settings) is { } notice)
            await Console.Error.WriteLineAsync(notice);
    }

    // Stores can be set up before the volume is mounted. "run" then checks which archive owns it.
    private static async Task<IArchiveVolume?> FindVolumeAsync(
        ArchiverHost host, string mountPoint, string archiveId, bool isNeeded, CancellationToken cancellationToken)
    {
        try
        {
            return await host.OpenVolumeAsync(mountPoint, archiveId, cancellationToken);
        }
        catch (VolumeCallException) when (!isNeeded)
        {
            LocationChecks.RequireMountPoint(mountPoint);
            return null;
        }
    }

    private static string ResolveDirectory(string store)
    {
        string path = Path.GetFullPath(store);
        return !DirectoryAccess.IsOnMappedDrive(path) ? path : throw new NodeException(
            $"{path[..2]} is a mapped network drive, which the service does not see. Specify the archive as "
            + $@"\\SERVER\SHARE{path[2..]}; ""net use {path[..2]}"" shows the share.",
            ExitCodes.Usage);
    }

    private static byte[] Describe(string volume, string store, string? endpoint, string? region)
    {
        const string Scheme = "s3://";
        using var text = new MemoryStream();
        using (var writer = new Utf8JsonWriter(text, Readable))
        {
            writer.WriteStartObject();
            writer.WriteString("volume", Path.GetFullPath(volume));
            writer.WriteStartObject("store");
            if (store.StartsWith(Scheme, StringComparison.Ordinal))
            {
                string[] place = store[Scheme.Length..].Split('/', 2);
                writer.WriteStartObject("s3");
                writer.WriteString("bucket", place[0]);
                if (place.Length > 1 && place[1].Length > 0)
                    writer.WriteString("prefix", place[1]);
                if (endpoint is not null)
                    writer.WriteString("endpoint", endpoint);
                if (region is not null)
                    writer.WriteString("region", region);
                writer.WriteEndObject();
            }
            else
            {
                writer.WriteString("directory", ResolveDirectory(store));
            }

            writer.WriteEndObject();
            writer.WriteEndObject();
        }

        text.WriteByte((byte)'\n');
        return text.ToArray();
    }
}
