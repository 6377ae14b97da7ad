using System;
using System.CommandLine;
using System.IO;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Cluster.Grpc.Permissions;
using ScoutFs.Service;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>init</c>: writes a configuration with what is needed and nothing else.</summary>
internal static class InitCommand
{
    private static readonly JsonWriterOptions Readable =
        new() { Indented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var volume = new Argument<string?>("VOLUME")
        {
            Description = "Directory where the volume is mounted.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var store = new Argument<string?>("ARCHIVE")
        {
            Description = "Directory for the copies, on another disk than the volume's; or s3://BUCKET/PREFIX.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var endpoint = new Option<string?>("--endpoint")
        {
            Description = "Address of an S3 service other than Amazon's, as https://s3.example.org.",
            HelpName = "URL",
        };
        var region = new Option<string?>("--region") { Description = "Region of an S3 service.", HelpName = "REGION" };
        var config = ArchiverSession.ConfigOption();
        var command = new Command(
            "init",
            "Writes a configuration and begins an archive. Without VOLUME and ARCHIVE the configuration is there "
            + "already, and the archive that it names is begun.")
        {
            volume, store, endpoint, region, config,
        };
        command.SetAction((parse, cancellationToken) => RunAsync(
            Path.GetFullPath(parse.GetValue(config) ?? ArchiverConfiguration.DefaultFile),
            parse.GetValue(volume),
            parse.GetValue(store),
            parse.GetValue(endpoint),
            parse.GetValue(region),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        string file,
        string? volume,
        string? store,
        string? endpoint,
        string? region,
        CancellationToken cancellationToken)
    {
        bool isNew = volume is not null;
        if (isNew && File.Exists(file))
        {
            throw new NodeException(
                $"There is a configuration {file} already. Edit it, and type \"scoutfs-archiver init\" without more to "
                + "begin the archive that it names.");
        }

        if (isNew && store is null)
            throw new NodeException("Say where the archive is to be, too.", ExitCodes.Usage);
        if (isNew)
            TrustedPaths.WriteNewFile(file, "configuration file", Describe(volume!, store!, endpoint, region));
        try
        {
            var settings = ArchiverConfiguration.Read(file);
            if (settings.Store.Bucket is null)
                await PlaceChecks.RequireOffVolumeAsync(settings.Store.Directory, settings.Volume, cancellationToken);
            using var opened = settings.Store.Open();
            (opened as DirectoryStore)?.Protect();
            bool isBegun = await StoreMark.MakeAsync(opened, cancellationToken);
            string what = isBegun ? "Began an archive in" : "There is an archive in";
            Console.WriteLine($"{what} {opened.Name}; the configuration is {file}. \"scoutfs-archiver run\" archives.");
            return ExitCodes.Success;
        }
        catch when (isNew)
        {
            File.Delete(file);
            throw;
        }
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
                writer.WriteString("directory", Path.GetFullPath(store));
            }

            writer.WriteEndObject();
            writer.WriteEndObject();
        }

        text.WriteByte((byte)'\n');
        return text.ToArray();
    }
}
