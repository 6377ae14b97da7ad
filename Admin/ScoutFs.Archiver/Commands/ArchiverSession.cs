using System;
using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Copies;
using ScoutFs.Archiver.Moving;
using ScoutFs.Archiver.Settings;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.Volumes;

namespace ScoutFs.Archiver.Commands;

/// <summary>What most commands work with: configuration, volume and store.</summary>
internal sealed class ArchiverSession : IDisposable
{
    private ArchiverSession(ArchiverSettings settings, MountedVolume volume, StoreSet stores) =>
        (Settings, Volume, Stores) = (settings, volume, stores);

    /// <summary>The configuration.</summary>
    public ArchiverSettings Settings { get; }

    /// <summary>The mounted volume.</summary>
    public MountedVolume Volume { get; }

    /// <summary>All stores of the archive. At least one was available when the session began.</summary>
    public StoreSet Stores { get; }

    /// <summary>The first store, which the archiver writes to.</summary>
    public IObjectStore Store => Stores.First;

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
        var stores = await StoreSet.OpenAsync(settings.Stores, TimeProvider.System, cancellationToken);
        try
        {
            return new ArchiverSession(
                settings, await MountedVolume.OpenAsync(settings.Volume, stores.ArchiveId, cancellationToken), stores);
        }
        catch
        {
            stores.Dispose();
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
        Stores.Dispose();
    }
}
