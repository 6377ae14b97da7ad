using System;
using System.Collections.Generic;
using System.IO;
using System.IO.Compression;
using System.Linq;
using System.Text.RegularExpressions;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Platform.Permissions;

namespace ScoutFs.Cli.Support;

/// <summary>A ZIP archive in memory. A part that fails or hangs is listed in errors.txt, and stops no other.</summary>
internal sealed partial class SupportBundle : IDisposable
{
    private const int MaxFileBytes = 8 << 20;
    private const string QuotedValue = """(?:(")(?:[^"\\\n]|\\.)*")""";

    private const string SecretName =
        """((?:pass(?:word|wd)?|secret\w*|token|webhook|access_?key\w*)(?:"\s*:\s*(?=")| *[:=] *)"""
        + """|(?<![^\s"])(?:--password|--token|--user|-p|-u) +|\b(?:Bearer|Basic) +)""";

    private static readonly TimeSpan PartTimeout = TimeSpan.FromSeconds(30);

    private readonly MemoryStream _bytes = new();
    private readonly ZipArchive _zip;

    /// <summary>Creates an empty bundle.</summary>
    public SupportBundle() => _zip = new ZipArchive(_bytes, ZipArchiveMode.Create);

    /// <summary>A line for each part that is missing.</summary>
    public List<string> Errors { get; } = [];

    /// <summary>Removes the values of anything called a password, token, secret or webhook, and credentials in URLs.
    /// </summary>
    public static string Redact(string text, bool isJson = false) =>
        UrlUser().Replace(
            (isJson ? JsonSecret() : Secret()).Replace(SecretText.Redact(text), "$1$2(removed)$2"), "(removed)");

    /// <summary>Reads a text file that may be open for writing; of a large one, only the end.</summary>
    public static async Task<string> ReadAsync(string path, CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(
            new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));
        if (reader.BaseStream is { CanSeek: true, Length: > MaxFileBytes } large)
            large.Position = large.Length - MaxFileBytes;
        return await reader.ReadToEndAsync(cancellationToken);
    }

    /// <summary>Adds a part, without secrets.</summary>
    public async Task AddAsync(string name, Func<CancellationToken, Task<string>> read, CancellationToken cancellation)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(PartTimeout);
        try
        {
            Write(name, await Task.Run(() => read(timeout.Token), cancellation).WaitAsync(timeout.Token));
        }
        catch (Exception exception) when (!cancellation.IsCancellationRequested)
        {
            Errors.Add($"{name}: {(timeout.IsCancellationRequested ? "It timed out." : exception.Message)}");
        }
    }

    /// <summary>Completes the archive, and returns it.</summary>
    public byte[] Complete()
    {
        Write("errors.txt", string.Concat(Errors.Select(static error => error + "\n")));
        _zip.Dispose();
        return _bytes.ToArray();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _zip.Dispose();
        _bytes.Dispose();
    }

    // An unquoted value also ends with the string that contains it.
    [GeneratedRegex(SecretName + $"""(?:{QuotedValue}|(?:\\\S|[^\s"])+)""", RegexOptions.IgnoreCase)]
    private static partial Regex JsonSecret();

    [GeneratedRegex(SecretName + $@"(?:{QuotedValue}|\S+)", RegexOptions.IgnoreCase)]
    private static partial Regex Secret();

    [GeneratedRegex("""(?<=://)[^\s"]+(?=@)""")]
    private static partial Regex UrlUser();

    private void Write(string name, string text)
    {
        using var writer = new StreamWriter(_zip.CreateEntry(name).Open());
        writer.Write(Redact(text, name.EndsWith(".json", StringComparison.OrdinalIgnoreCase)));
    }
}
