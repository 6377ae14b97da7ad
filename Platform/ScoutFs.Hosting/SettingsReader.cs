using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.Json;
using ScoutFs.Platform.Permissions;
using ScoutFs.Platform.Text;

namespace ScoutFs.Hosting;

/// <summary>Reads configuration values by key, and finally rejects every key that was never read.</summary>
/// <remarks>Errors name the file, the key, the value and the valid values.</remarks>
public sealed class SettingsReader
{
    private readonly IConfigurationRoot _configuration;
    private readonly HashSet<string> _known = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, (string Values, string? Fallback)> _read = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _oldKeys = new(StringComparer.Ordinal);

    /// <summary>Loads the files; later ones override earlier ones.</summary>
    /// <exception cref="NodeException">A file cannot be read or is not valid JSON.</exception>
    public SettingsReader(params IEnumerable<string> files)
    {
        var builder = new ConfigurationBuilder();
        foreach (string file in files)
        {
            builder.Add(new JsonConfigurationSource
            {
                FileProvider = new Microsoft.Extensions.FileProviders.PhysicalFileProvider(
                    Path.GetDirectoryName(file)!, Microsoft.Extensions.FileProviders.Physical.ExclusionFilters.None),
                Path = Path.GetFileName(file),
            });
        }

        try
        {
            _configuration = builder.Build();
        }
        catch (Exception exception) when (exception is InvalidDataException or IOException
            or UnauthorizedAccessException or FormatException)
        {
            // The outer exception names the file, and the innermost one the position.
            string place = exception.InnerException is null ? "" : " " + Describe(exception.GetBaseException());
            throw new NodeException(exception.Message + place, ExitCodes.Usage, exception);
        }
    }

    /// <summary>The keys that have been read, except groups.</summary>
    public IEnumerable<SettingKey> Keys => _read.Select(
        pair => new SettingKey(pair.Key, pair.Value.Values, pair.Value.Fallback, _oldKeys.GetValueOrDefault(pair.Key)));

    /// <summary>Whether the last file has a key.</summary>
    public bool IsInLastFile(string key) => _configuration.Providers.Last().TryGet(key, out _);

    /// <summary>Chooses which name of a renamed key to read.</summary>
    /// <returns>The old name if a file uses it and the last file does not use the new one; otherwise the new name.
    /// </returns>
    public string ChooseKey(string key, string oldKey)
    {
        _oldKeys[key] = oldKey;
        if (!_configuration.Providers.Any(provider => provider.TryGet(oldKey, out _)))
            return key;
        _known.UnionWith([key, oldKey]);
        return IsInLastFile(key) ? key : oldKey;
    }

    /// <summary>Reads a string, or returns the fallback if the key is missing.</summary>
    public string Text(string key, string? fallback = null)
    {
        _ = _read.TryAdd(key, ("string", fallback));
        _ = _known.Add(key);
        if (_configuration.GetSection(key).GetChildren().Any())
            throw Refusal(key, "it must be a string, not a group");
        return _configuration[key] ?? fallback ?? throw Missing(key);
    }

    // The parser counts lines from 0.
    private static string Describe(Exception fault) => fault is JsonException { LineNumber: { } line }
        ? string.Create(CultureInfo.InvariantCulture, $"Line {line + 1}: {fault.Message.Split(" LineNumber:")[0]}")
        : fault.Message;

    // The key may be present under a misspelled name.
    private NodeException Missing(string key)
    {
        if (IsInLastFile(key))
            return Refusal(key, "it must not be null. Give it a value, or remove it");
        int end = key.LastIndexOf(':');
        var (group, name) = (key[..Math.Max(end, 0)], key[(end + 1)..]);
        var others = _configuration.GetSection(group).GetChildren().Where(child => !_known.Contains(child.Path));
        return NearestName.Find(name, others.Select(child => child.Key)) is { } typed
            ? new NodeException(
                $"{FileOf($"{group}:{typed}")}: there is no setting {Readable(group)}.{typed}. Did you mean {name}?",
                ExitCodes.Usage)
            : new NodeException($"The configuration lacks {Readable(key)}.", ExitCodes.Usage);
    }

    /// <summary>Reads an integer within a range.</summary>
    public int Number(string key, int min, int max)
    {
        string range = FormattableString.Invariant($"{min}..{max}");
        _read[key] = (range, null);
        return int.TryParse(Text(key), NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            && number >= min && number <= max
            ? number
            : throw Refusal(key, $"it must be a whole number, {range}");
    }

    /// <summary>Reads one of several keywords.</summary>
    public T Choice<T>(string key, params ReadOnlySpan<(string Word, T Value)> choices)
    {
        string words = string.Join(", ", choices.ToArray().Select(choice => choice.Word));
        _read[key] = (words, null);
        string text = Text(key);
        foreach (var (word, value) in choices)
        {
            if (word.Equals(text, StringComparison.OrdinalIgnoreCase))
                return value;
        }

        throw Refusal(key, $"it must be one of {words}");
    }

    /// <summary>Reads a list of strings, or a single string.</summary>
    public IReadOnlyList<string> Texts(string key)
    {
        _read[key] = (SettingKey.List, null);
        _ = _known.Add(key);
        var section = _configuration.GetSection(key);
        if (section.Value is { Length: > 0 } single)
            return [single];
        var texts = new List<string>();
        foreach (var child in section.GetChildren())
        {
            if (!int.TryParse(child.Key, NumberStyles.None, CultureInfo.InvariantCulture, out _))
                throw Refusal(key, "it must be a list of strings");
            texts.Add(Text(child.Path));
        }

        return texts;
    }

    /// <summary>Lists the names of a group's subgroups.</summary>
    public IReadOnlyList<string> Groups(string key)
    {
        _ = _known.Add(key);
        var section = _configuration.GetSection(key);
        if (section.Value is { Length: > 0 })
            throw Refusal(key, "it must be a group of named groups");
        foreach (var child in section.GetChildren())
        {
            if (!child.GetChildren().Any())
                throw Refusal(child.Path, "it must be a group");
        }

        return [.. section.GetChildren().Select(child => child.Key)];
    }

    /// <summary>Creates the exception for an invalid value.</summary>
    public NodeException Refusal(string key, string rule)
    {
        // With a value in place of its group, the key has only its default.
        if (key.Split(':') is [var group, _, ..] && !_known.Contains(group) && _configuration[group] is { Length: > 0 })
            (key, rule) = (group, "it must be a group");
        string value = _configuration[key] is { } text ? $" is \"{SecretText.Redact(text)}\"" : "";
        return new NodeException($"{FileOf(key)}: {Readable(key)}{value}; {rule}.", ExitCodes.Usage);
    }

    /// <summary>Rejects keys that were never read, which are misspelled or misplaced.</summary>
    public void RequireNoOthers()
    {
        foreach (var (key, value) in _configuration.AsEnumerable())
        {
            if (value is null || _known.Contains(key))
                continue;
            bool isGroup = _known.Any(known => IsBelow(known, key));
            if (isGroup && value.Length > 0)
                throw Refusal(key, "it must be a group");

            // An empty group has an empty value.
            if (!isGroup)
                throw Unknown(key, _known);
        }
    }

    // Reports the first component of the key that does not exist.
    private NodeException Unknown(string key, IEnumerable<string> known)
    {
        string[] words = key.Split(':');
        string group = "";
        foreach (string word in words)
        {
            string[] here = [.. known.Where(other => group.Length == 0 || IsBelow(other, group))
                .Select(other => other[(group.Length == 0 ? 0 : group.Length + 1)..].Split(':')[0])
                .Distinct(StringComparer.OrdinalIgnoreCase)];
            string path = group.Length == 0 ? word : $"{group}:{word}";
            if (here.Contains(word, StringComparer.OrdinalIgnoreCase))
            {
                group = path;
                continue;
            }

            string meant = NearestName.Find(word, here) is { } near ? $" Did you mean {near}?" : "";
            return new NodeException(
                $"{FileOf(key)}: there is no setting {Readable(path)}.{meant} Valid keys: {string.Join(", ", here)}.",
                ExitCodes.Usage);
        }

        return Refusal(key, "it must be a string, not a group");
    }

    private static bool IsBelow(string key, string group) =>
        key.Length > group.Length && key[group.Length] == ':'
            && key.StartsWith(group, StringComparison.OrdinalIgnoreCase);

    private static string Readable(string key) => key.Replace(':', '.');

    private string FileOf(string key)
    {
        var provider = _configuration.Providers.OfType<JsonConfigurationProvider>().Reverse().FirstOrDefault(
            provider => provider.TryGet(key, out _) || provider.GetChildKeys([], key).Any());
        return provider?.Source.FileProvider?.GetFileInfo(provider.Source.Path!).PhysicalPath ?? "The configuration";
    }
}
