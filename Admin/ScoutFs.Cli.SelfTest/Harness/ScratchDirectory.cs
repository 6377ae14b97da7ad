using System;
using System.IO;
using System.Linq;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>The private directory in which all checks work.</summary>
/// <remarks>
/// An administrator may run the self-test in a directory that other users can write. They get no access to the scratch
/// directory, and cannot swap it for a link: on Linux all paths lead through its open descriptor, and on Windows an
/// open handle prevents renaming it.
/// </remarks>
internal sealed class ScratchDirectory
{
    private const long RequiredFreeBytes = 256L << 20;

    // Leaves room below MAX_PATH for the names that checks use.
    private const int LongestPlainWindowsPath = 150;

    private readonly string _parent;
    private readonly string? _secondParent;
    private readonly string _secondShownPath;
    private SafeFileHandle? _pin;
    private SafeFileHandle? _secondPin;
    private volatile bool _isCreated;
    private int _probes;

    /// <summary>Chooses a unique name. Makes no call to the volume.</summary>
    public ScratchDirectory(string parent, string? secondParent)
    {
        string name = $"scoutfs-selftest-{RandomNumberGenerator.GetHexString(12, lowercase: true)}";
        _parent = Absolute(parent);
        _secondParent = secondParent is null ? null : Absolute(secondParent);
        Root = ShownPath = Path.Join(_parent, name);
        SecondRoot = _secondShownPath = Path.Join(_secondParent ?? _parent, name);
    }

    /// <summary>The path as the user knows it.</summary>
    public string ShownPath { get; }

    /// <summary>The path for file calls.</summary>
    public string Root { get; private set; }

    /// <summary>The path for file calls through the second mount; without one, <see cref="Root"/>.</summary>
    public string SecondRoot { get; private set; }

    /// <summary>Removes a directory and everything in it. Removes links without following them.</summary>
    /// <returns>The first failure, or null.</returns>
    public static string? TryRemoveTree(string path)
    {
        string? failure = TryEmpty(path);
        return OsFiles.RemoveDirectory(path) ? null : failure ?? LastFailure(path);
    }

    /// <summary>Creates the directory, and verifies that the second mount shows it.</summary>
    public void Create()
    {
        RequireDirectory(_parent);
        if (_secondParent is not null)
            RequireDirectory(_secondParent);
        var comparison = OperatingSystem.IsWindows() ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        if (string.Equals(_parent, _secondParent, comparison))
            throw new IOException($"DIR and DIR2 are both {_parent}. Name a second mount as DIR2, or omit it.");
        if (!OsFiles.TryMakePrivateDirectory(Callable(ShownPath)))
        {
            throw new IOException(
                $"cannot create a directory in {_parent}: {Expect.LastError()}. Name a directory that you can write.");
        }

        _isCreated = true;
        (_pin, Root) = Pin(ShownPath);
        SecondRoot = Root;
        long free = OsFiles.FreeBytes(Root);
        if (free < RequiredFreeBytes)
        {
            throw new IOException(
                $"{_parent} has {free >> 20} MiB free, but {RequiredFreeBytes >> 20} MiB are needed. Free some space.");
        }

        if (_secondParent is null)
            return;
        if (!Directory.Exists(Callable(_secondShownPath)))
        {
            throw new IOException(
                $"a directory created in {_parent} does not appear in {_secondParent}. DIR2 must be the same directory "
                + "through a second mount. If it is, the two mounts are not coherent.");
        }

        (_secondPin, SecondRoot) = Pin(_secondShownPath);
    }

    /// <summary>Makes a small durable change through each mount, to find out whether the volume responds.</summary>
    public void Probe()
    {
        foreach (string root in new[] { Root, SecondRoot })
        {
            using var file = OsFiles.Open(Path.Join(root, $"probe{_probes++}"), FileMode.CreateNew);
            RandomAccess.Write(file, [1], 0);
            OsFiles.Flush(file);
        }
    }

    /// <summary>Removes the directory, if it was created.</summary>
    public void Remove()
    {
        if (!_isCreated)
            return;
        string? failure = _pin is null ? null : TryEmpty(Root);
        _secondPin?.Dispose();
        _pin?.Dispose();
        if (!OsFiles.RemoveDirectory(Callable(ShownPath)))
            throw new IOException(failure ?? LastFailure(ShownPath));
    }

    /// <summary>Rewrites the paths in a message as the user knows them, on one line.</summary>
    public string Readable(string message)
    {
        char separator = Path.DirectorySeparatorChar;
        return message.Replace(Root + separator, ShownPath + separator, StringComparison.Ordinal)
            .Replace(SecondRoot + separator, _secondShownPath + separator, StringComparison.Ordinal)
            .ReplaceLineEndings(" ");
    }

    // "S:" means the root of the drive here, not its working directory.
    private static string Absolute(string path) => Path.TrimEndingDirectorySeparator(
        Path.GetFullPath(OperatingSystem.IsWindows() && path is [_, ':'] ? path + '\\' : path));

    private static string Callable(string path) =>
        OperatingSystem.IsWindows() && path.Length > LongestPlainWindowsPath ? Win32.Extended(path) : path;

    private static void RequireDirectory(string path)
    {
        if (!Directory.Exists(path))
            throw new IOException($"{path} is not an accessible directory. Name a directory on a mounted volume.");
    }

    private static (SafeFileHandle Handle, string Root) Pin(string path)
    {
        var handle = OperatingSystem.IsWindows()
            ? Win32.Open(Callable(path), Win32.ReadData, FileShare.ReadWrite, FileMode.Open, Win32.OpenItself)
            : Libc.Open(path, Libc.OnlyDirectory | Libc.NoFollow);
        if (handle.IsInvalid)
            throw new IOException($"cannot open the new directory {path}: {Expect.LastError()}.");
        string root = OperatingSystem.IsWindows() ? Callable(path) : $"/proc/self/fd/{handle.DangerousGetHandle()}";
        bool isLink = OperatingSystem.IsWindows() && File.GetAttributes(handle).HasFlag(FileAttributes.ReparsePoint);
        if (!isLink && OsFiles.List(root).Count == 0)
            return (handle, root);
        handle.Dispose();
        throw new IOException($"another process replaced or changed the new directory {path}.");
    }

    private static string LastFailure(string path) =>
        $"{path}: {Marshal.GetLastPInvokeErrorMessage().TrimEnd('.', '\r', '\n')}";

    private static string? TryEmpty(string path)
    {
        try
        {
            // A faulty volume may omit entries from a listing, so list again until nothing is left.
            while (OsFiles.List(path) is { Count: > 0 } names)
            {
                var failures = names.ConvertAll(name => TryRemove(Path.Join(path, name)));
                if (failures.Find(failure => failure is not null) is { } first)
                    return first;
                if (OsFiles.List(path).Intersect(names).FirstOrDefault() is { } kept)
                    return $"{Path.Join(path, kept)} is still listed after it was removed";
            }

            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception.Message;
        }
    }

    private static string? TryRemove(string path)
    {
        // Checks create paths that Win32 would normalize or find too long.
        path = OperatingSystem.IsWindows() ? Win32.Extended(path) : path;
        if (OsFiles.Delete(path) || OsFiles.RemoveDirectory(path))
            return null;
        var attributes = File.GetAttributes(path);
        if (attributes.HasFlag(FileAttributes.ReparsePoint))
            return OsFiles.Delete(path) ? null : LastFailure(path);
        if (OperatingSystem.IsWindows())
            _ = Win32.SetFileAttributes(path, FileAttributes.Normal);
        else
            _ = Libc.ChangeMode(Libc.Text(path), Libc.OwnerOnly);
        if (attributes.HasFlag(FileAttributes.Directory))
            return TryRemoveTree(path);
        return OsFiles.Delete(path) ? null : LastFailure(path);
    }
}
