using System;
using System.Diagnostics;
using System.IO;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using Fsp;
using Microsoft.Extensions.Logging;
using Microsoft.Win32;
using ScoutFs.Driver.WinFsp.Hosting;

namespace ScoutFs.Driver.WinFsp;

/// <summary>WinFsp on this machine: its assembly and library are used from where it was installed, from nowhere
/// else.</summary>
/// <remarks>The assembly looks for its library in the current folder, too, where anybody may have put another one. So
/// it is loaded before, by its full path.</remarks>
public static class WinFspInstallation
{
    private const string RegistryKey = @"HKEY_LOCAL_MACHINE\SOFTWARE\WOW6432Node\WinFsp";
    private const string AssemblyName = "winfsp-msil";

    /// <summary>The release that <see cref="FindFault(ILogger)"/> accepted; null before that.</summary>
    public static WinFspRelease? Release { get; private set; }

    /// <summary>Where WinFsp is installed; null: nowhere.</summary>
    public static string? FindFolder() => OperatingSystem.IsWindows()
        ? Registry.GetValue(RegistryKey, "InstallDir", null) as string
        : null;

    /// <summary>Prepares the use of <see cref="WinFspMount"/>; called before anything else of it is touched.</summary>
    /// <param name="log">Hears why not.</param>
    /// <returns>Null, or what is missing or unsuitable, and what to do: full sentences.</returns>
    public static string? FindFault(ILogger log)
    {
        return FindFault(FindFolder(), AssemblyLoadContext.Default, static () => FileSystemHost.Version(), log);
    }

    /// <summary>Prepares the use of WinFsp in a folder.</summary>
    /// <param name="root">Where it is installed; null: nowhere.</param>
    /// <param name="context">Loads the assembly once it is needed.</param>
    /// <param name="readVersion">Asks it for its version.</param>
    /// <param name="log">Hears why not.</param>
    internal static string? FindFault(string? root, AssemblyLoadContext context, Func<Version> readVersion, ILogger log)
    {
        if (root is null)
            return Missing(log, "It is not installed.");

        string folder = Path.Combine(root, "bin");
        string file = Path.Combine(folder, AssemblyName + ".dll");
        string library = Path.Combine(folder, NativeCalls.LibraryFile);
        try
        {
            if (System.Reflection.AssemblyName.GetAssemblyName(file).Name != AssemblyName)
                throw new BadImageFormatException($"{file} is another assembly.");
            if (OperatingSystem.IsWindows())
                _ = NativeLibrary.Load(library);
            context.Resolving += (loader, name) => Resolve(loader, name, file);
            var release = new WinFspRelease(readVersion(), ReadBuild(library));
            if (!release.IsSupported)
                return Unsuitable(log, $"Version {release} is older than {WinFspRelease.Oldest}.");
            if (!release.HasFixes)
                log.WinFspVulnerable(release);
            Release = release;
            return null;
        }
        catch (Exception exception) when (exception is IOException or DllNotFoundException)
        {
            return Missing(log, exception.Message);
        }
        catch (Exception exception) when (exception is BadImageFormatException or TypeLoadException
            or TypeInitializationException or UnauthorizedAccessException)
        {
            return Unsuitable(log, (exception.InnerException ?? exception).Message);
        }
    }

    private static int ReadBuild(string library) =>
        File.Exists(library) ? FileVersionInfo.GetVersionInfo(library).FileBuildPart : 0;

    private static string Missing(ILogger log, string reason)
    {
        string fault = $"WinFsp is missing, without which there are no drives of volumes. {reason} Install it from "
            + "https://winfsp.dev";
        log.WinFspMissing(fault);
        return fault;
    }

    private static string Unsuitable(ILogger log, string reason)
    {
        string fault = $"WinFsp cannot be used. {reason} Install its latest version from https://winfsp.dev";
        log.WinFspUnsuitable(fault);
        return fault;
    }

    private static Assembly? Resolve(AssemblyLoadContext context, AssemblyName name, string file) =>
        name.Name == AssemblyName ? context.LoadFromAssemblyPath(file) : null;
}
