using System;
using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Catalogue;
using ScoutFs.Archiver.Moving;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Commands;

/// <summary>What most commands work with: configuration, volume and store.</summary>
internal sealed class ArchiverSession : IDisposable
{
    private ArchiverSession(ArchiverSettings settings, MountedVolume volume, IObjectStore store) =>
        (Settings, Volume, Store) = (settings, volume, store);

    /// <summary>The configuration.</summary>
    public ArchiverSettings Settings { get; }

    /// <summary>The mounted volume.</summary>
    public MountedVolume Volume { get; }

    /// <summary>The archive.</summary>
    public IObjectStore Store { get; }

    /// <summary>The option that all commands have.</summary>
    public static Option<string?> ConfigOption() => new("--config")
    {
        Description = $"Configuration file. [default: {ArchiverConfiguration.DefaultFile}]",
        HelpName = "FILE",
    };

    /// <summary>Opens all of it.</summary>
    /// <param name="file">The configuration; null: the usual one.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <param name="volume">Another volume than that of the configuration.</param>
    public static async Task<ArchiverSession> OpenAsync(
        string? file, CancellationToken cancellationToken, string? volume = null)
    {
        var settings = ArchiverConfiguration.Read(file);
        if (volume is not null)
            settings = settings with { Volume = volume };
        var store = settings.Store.Open();
        try
        {
            var mark = await StoreMark.ReadAsync(store, cancellationToken);
            return new ArchiverSession(
                settings, await MountedVolume.OpenAsync(settings.Volume, mark.Id, cancellationToken), store);
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    /// <summary>The volume's number in the archive. A rollback of volume or store is reported.</summary>
    public async Task<ulong> FindNumberAsync(CancellationToken cancellationToken)
    {
        var life = await VolumeLife.FindAsync(Volume, Store, cancellationToken);
        if (life.Notice is { } notice)
            await Console.Error.WriteLineAsync(notice);
        if (await life.FindStoreRollbackAsync(cancellationToken) is not null)
        {
            await Console.Error.WriteLineAsync(
                $"The archive {Store.Name} was rolled back. \"scoutfs-archiver run\" repairs it from the volume.");
        }

        return life.Number;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Volume.Dispose();
        Store.Dispose();
    }
}
