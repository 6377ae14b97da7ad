using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text;
using Microsoft.Extensions.Logging;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Platform.Files;

namespace ScoutFs.Service.Windows;

/// <summary>Keeps the IDs from the domain's directory in a file, for a mount without a domain controller. Failures are
/// logged, never thrown. Not thread-safe.</summary>
/// <remarks>The lines are "user SID ID", "group SID ID" and "domain SID OFFSET", followed by "end".</remarks>
/// <param name="path">Returns the path after creating its directory, which only this account may change.</param>
/// <param name="log">Receives the failures.</param>
internal sealed class LastKnownIds(Func<string> path, ILogger log)
{
    /// <summary>Returns the stored IDs; null if there are none, or if the file is damaged.</summary>
    public DirectoryIds? Load()
    {
        string file = "the state directory";
        try
        {
            file = path();
            return File.Exists(file) ? Parse(File.ReadAllLines(file)) : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            log.LastKnownIdsLost("read", file, exception.Message);
            return null;
        }
    }

    /// <summary>Replaces the stored IDs atomically.</summary>
    public void Save(DirectoryIds ids)
    {
        string domains = string.Concat(ids.Domains.Select(
            static domain => string.Create(CultureInfo.InvariantCulture, $"domain {domain.Sid} {domain.Offset}\n")));
        string file = "the state directory";
        try
        {
            file = path();

            // All mounts of a host share the file.
            string next = $"{file}.{Environment.ProcessId}.new";
            using (var handle = File.OpenHandle(next, FileMode.Create, FileAccess.Write))
            {
                RandomAccess.Write(handle, Encoding.ASCII.GetBytes($"{IdList.ToText(ids.Entries)}{domains}end\n"), 0);
                DurableFiles.Flush(handle);
            }

            DurableFiles.Rename(next, file);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            log.LastKnownIdsLost("write", file, exception.Message);
        }
    }

    private static DirectoryIds Parse(string[] lines)
    {
        if (lines is not [.. var records, "end"])
            throw new IOException("The file is incomplete.");
        List<IdMapEntry> entries = [];
        List<TrustedDomain> domains = [];
        foreach (string line in records)
        {
            if (line.Split(' ') is not [("user" or "group" or "domain") and var kind, var sid, var number]
                || !uint.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out uint id))
            {
                throw new IOException($"The line \"{line}\" is invalid.");
            }

            if (kind == "domain")
                domains.Add(new(sid, id));
            else
                entries.Add(new(sid, id, kind == "group"));
        }

        return new DirectoryIds(entries, domains);
    }
}
