using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text;
using ScoutFs.Platform.Hosts;
using ScoutFs.Platform.Permissions;

namespace ScoutFs.WebConsole.Hosting;

/// <summary>The current link of each running console, in a file that only its user can read.</summary>
internal static class LinkFiles
{
    private static string Folder => StateDirectory.Prepare("console");

    private static string OwnFile => Path.Combine(Folder, $"{Environment.ProcessId}.link");

    /// <summary>Replaces the link of this process.</summary>
    public static void Write(string link)
    {
        string next = OwnFile + ".new";
        File.Delete(next);
        PrivateFile.Create(next, Encoding.UTF8.GetBytes(link));
        File.Move(next, OwnFile, overwrite: true);
    }

    /// <summary>Removes it.</summary>
    public static void Remove()
    {
        if (File.Exists(OwnFile))
            File.Delete(OwnFile);
    }

    /// <summary>The links of this user's consoles. It removes those of killed ones.</summary>
    public static IReadOnlyList<string> List()
    {
        var running = Process.GetProcessesByName("scoutfs-console").Select(process => $"{process.Id}").ToHashSet();
        _ = running.Remove($"{Environment.ProcessId}");
        var files = (Directory.Exists(Folder) ? Directory.GetFiles(Folder, "*.link") : [])
            .ToLookup(file => running.Contains(Path.GetFileNameWithoutExtension(file)));
        foreach (string stale in files[false])
            File.Delete(stale);
        return [.. files[true].OrderBy(File.GetCreationTimeUtc).Select(File.ReadAllText)];
    }
}
