using System;
using System.Globalization;
using System.IO;
using System.Text;
using Google.Protobuf;
using Microsoft.Extensions.Logging;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Platform.Files;

namespace ScoutFs.Service.Scrub;

/// <summary>Keeps the state of a mount's scrub in a file. Failures are logged, never thrown. Not thread-safe.</summary>
/// <param name="directory">Returns the directory after creating it; null: nothing is stored.</param>
/// <param name="fsid">The volume.</param>
/// <param name="name">Name of the mount, because one host may mount a cluster's volume several times.</param>
/// <param name="log">Receives the failures.</param>
internal sealed class ScrubStore(Func<string>? directory, ulong fsid, string name, ILogger log)
{
    private static readonly JsonParser Parser = new(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));

    private bool _isFailing;

    private string FilePath =>
        Path.Combine(directory!(), string.Create(CultureInfo.InvariantCulture, $"{fsid:x16}-{name}.json"));

    /// <summary>Returns the stored state, or that of a volume that has never been scrubbed.</summary>
    public ScrubStatus Load()
    {
        try
        {
            if (directory is not null && FilePath is var path && File.Exists(path))
                return Parser.Parse<ScrubStatus>(File.ReadAllText(path));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The parser's exceptions are IOExceptions, too.
            log.ScrubStateLost("read", exception.Message);
        }

        return new ScrubStatus();
    }

    /// <summary>Replaces the stored state atomically.</summary>
    public void Save(ScrubStatus status)
    {
        if (directory is null)
            return;
        try
        {
            string path = FilePath;
            using (var file = File.OpenHandle(path + ".new", FileMode.Create, FileAccess.Write))
            {
                RandomAccess.Write(file, Encoding.UTF8.GetBytes(JsonFormatter.Default.Format(status)), 0);
                DurableFiles.Flush(file);
            }

            DurableFiles.Rename(path + ".new", path);
            _isFailing = false;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            if (!_isFailing)
                log.ScrubStateLost("write", exception.Message);
            _isFailing = true;
        }
    }
}
