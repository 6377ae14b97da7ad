using System;
using System.Collections.Generic;
using System.IO;
using System.Text;
using ScoutFs.Archiver.Age;
using ScoutFs.Archiver.Primitives;
using ScoutFs.Platform.Files;
using ScoutFs.Platform.Permissions;

namespace ScoutFs.Archiver.Stores;

/// <summary>The files of this host that have keys. A simulation overrides it.</summary>
/// <remarks>Failures are <see cref="StoreException"/>: they make one store unavailable.</remarks>
internal class SecretFiles
{
    private const string Role = "key file";
    private const int MaxLetters = 64 << 10;

    /// <summary>The text of a file; null if there is none.</summary>
    /// <param name="path">Absolute.</param>
    /// <param name="isConfigured">A service relies on it, so other accounts must not read or change it.</param>
    public virtual string? Read(string path, bool isConfigured)
    {
        try
        {
            using var reader = new StreamReader(path);
            if (isConfigured)
            {
                TrustedPaths.Require(path, Role);
                PrivateFile.Require(path, Role);
            }

            char[] text = new char[MaxLetters];
            return new string(text, 0, reader.ReadBlock(text));
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            throw new StoreException($"Cannot read {path}: {exception.Message}", inner: exception);
        }
    }

    /// <summary>Creates a private file durably. It never replaces one.</summary>
    public virtual void Create(string path, string text)
    {
        string unfinished = $"{path}.{UniqueIds.New():n}";
        try
        {
            PrivateFile.Create(unfinished, Encoding.UTF8.GetBytes(text));
            if (!DurableFiles.TryRenameNew(unfinished, path))
            {
                File.Delete(unfinished);
                throw new IOException("It exists. Choose another name.");
            }

            if (DurableFiles.TryFlushDirectory(Path.GetDirectoryName(path)!) is { } fault)
                throw new IOException(fault);
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            throw new StoreException($"Cannot create the key file {path}: {exception.Message}", inner: exception);
        }
    }

    /// <summary>The age keys of a file, at least one; null if there is no such file.</summary>
    public List<AgeIdentity>? ReadKeys(string path, bool isConfigured) =>
        Read(path, isConfigured) is not { } text ? null
        : AgeIdentity.ParseFile(text) is { Count: > 0 } keys ? keys
        : throw new StoreException(
            $"{path} has no valid key. It needs a line that begins with AGE-SECRET-KEY-1, without a typing error or "
            + "a passphrase.");

    private static bool IsFailure(Exception exception) =>
        exception is IOException or UnauthorizedAccessException or UntrustedPathException;
}
