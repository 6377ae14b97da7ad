using System;
using System.IO;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Win32;
using ScoutFs.AdminApi;

namespace ScoutFs.Archiver.Explorer;

/// <summary>The submenu that shows the installer's verbs below one mount point. It exists while an archiver serves
/// them, and tells the user's process which pipe to use.</summary>
[SupportedOSPlatform("windows")]
internal sealed class ExplorerMenu : IDisposable
{
    private const string Classes = @"SOFTWARE\Classes";
    private const string VerbsKey = "ScoutFs.Verbs";

    private static readonly string[] ItemClasses = ["*", "Directory", "Drive"];

    private readonly string _id;

    private ExplorerMenu(string id) => _id = id;

    /// <summary>Whether the installer has registered the verbs.</summary>
    public static bool IsInstalled => Exists(Registry.LocalMachine, $@"{Classes}\{VerbsKey}");

    // The drive of an unprivileged user exists only for that user.
    private static RegistryKey Hive => Environment.IsPrivilegedProcess ? Registry.LocalMachine : Registry.CurrentUser;

    /// <summary>The pipe on which an archiver serves a mount point.</summary>
    public static string PipeOf(string mountPoint, bool isPrivileged) =>
        NodePipes.PathOf($".explorer-{IdOf(mountPoint)}", isPrivileged);

    /// <summary>The pipe for the nearest mount point above a full path; null if none has a menu.</summary>
    /// <param name="path">The path.</param>
    /// <param name="isPrivileged">Only that of a privileged archiver.</param>
    public static string? FindPipe(string path, bool isPrivileged = false)
    {
        for (string? above = path; above is not null; above = Path.GetDirectoryName(above))
        {
            string key = $@"{ShellOf(ItemClasses[0])}\{NameOf(IdOf(above))}";
            if (Exists(Registry.LocalMachine, key))
                return PipeOf(above, isPrivileged: true);
            if (!isPrivileged && Exists(Registry.CurrentUser, key))
                return PipeOf(above, isPrivileged: false);
        }

        return null;
    }

    /// <summary>Adds the menu. If this process is killed, it stays until the next start or reboot.</summary>
    public static ExplorerMenu Add(string mountPoint)
    {
        string id = IdOf(mountPoint);
        string top = mountPoint.TrimEnd('\\');
        foreach (string itemClass in ItemClasses)
        {
            // Opened separately: a missing parent would become volatile too, and other programs could not use it.
            using var shell = Hive.CreateSubKey(ShellOf(itemClass));
            using var menu = shell.CreateSubKey(NameOf(id), writable: true, RegistryOptions.Volatile);
            menu.SetValue("AppliesTo", $"System.ItemPathDisplay:~<\"{top}\\\" OR System.ItemPathDisplay:=\"{top}\"");
            menu.SetValue("MUIVerb", "ScoutFS");
            menu.SetValue("ExtendedSubCommandsKey", VerbsKey);
        }

        return new ExplorerMenu(id);
    }

    /// <summary>Removes the menu.</summary>
    public void Dispose()
    {
        foreach (string itemClass in ItemClasses)
            Hive.DeleteSubKeyTree($@"{ShellOf(itemClass)}\{NameOf(_id)}", throwOnMissingSubKey: false);
    }

    private static string ShellOf(string itemClass) => $@"{Classes}\{itemClass}\shell";

    private static string NameOf(string id) => $"ScoutFs.{id}";

    private static string IdOf(string mountPoint) => Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes(mountPoint.TrimEnd('\\').ToUpperInvariant())), 0, 8);

    private static bool Exists(RegistryKey hive, string name)
    {
        using var key = hive.OpenSubKey(name);
        return key is not null;
    }
}
