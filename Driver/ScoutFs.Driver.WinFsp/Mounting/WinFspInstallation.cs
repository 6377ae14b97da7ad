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
using ScoutFs.Driver.WinFsp.Primitives;

namespace ScoutFs.Driver.WinFsp.Mounting;

/// <summary>Locates WinFsp on this host. Its assembly and native library are loaded only from its installation
/// directory.</summary>
/// <remarks>The assembly also searches the current directory for its library, which would allow DLL planting. So the
/// library is loaded first, by its full path.</remarks>
public static class WinFspInstallation
{
    private const string RegistryKey = @"HKEY_LOCAL_MACHINE\SOFTWARE\WOW6432Node\WinFsp";
    private const string AssemblyName = "winfsp-msil";

    /// <summary>The release that <see cref="FindFault(ILogger)"/> accepted; null before that.</summary>
    public static WinFspRelease? Release { get; private set; }

    /// <summary>Returns WinFsp's installation directory; null if it is not installed.</summary>
    public static string? FindFolder() => OperatingSystem.IsWindows()
        ? Registry.GetValue(RegistryKey, "InstallDir", null) as string
        : null;

    /// <summary>Loads and checks WinFsp. Must be called before any use of <see cref="WinFspMount"/>.</summary>
    /// <param name="log">Receives the error.</param>
    /// <returns>Null, or an error message that says what is missing or unsuitable and what to do.</returns>
    public static string? FindFault(ILogger log)
    {
        return FindFault(
            FindFolder(), AssemblyLoadContext.Default, NativeLibrary.Load, static () => FileSystemHost.Version(), log);
    }

    /// <summary>Loads and checks the WinFsp installation in a directory.</summary>
    /// <param name="root">The installation directory; null if it is not installed.</param>
    /// <param name="context">Loads the assembly on demand.</param>
    /// <param name="loadLibrary">Loads the native library, given its full path.</param>
    /// <param name="readVersion">Reads the version from the assembly.</param>
    /// <param name="log">Receives the error.</param>
    internal static string? FindFault(
        string? root, AssemblyLoadContext context, Func<string, nint> loadLibrary, Func<Version> readVersion,
        ILogger log)
    {
        if (root is null)
            return Missing(log, "It is not installed.");

        string folder = Path.Combine(root, "bin");
        string file = Path.Combine(folder, AssemblyName + ".dll");
        string library = Path.Combine(folder, NativeCalls.LibraryFile);
        try
        {
            if (System.Reflection.AssemblyName.GetAssemblyName(file).Name != AssemblyName)
                throw new BadImageFormatException($"{file} is not the WinFsp assembly.");
            _ = loadLibrary(library);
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
        string fault = $"WinFsp is missing, and is required to mount volumes. {reason} Install it from "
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
