using System;
using System.Diagnostics;
using System.IO;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using Azure.Storage;
using Azure.Storage.Blobs;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>Microsoft's emulator of Azure Blob Storage, on loopback and in memory, with one container.</summary>
internal sealed class AzuriteServer : IDisposable
{
    private readonly string _key = Convert.ToBase64String(RandomNumberGenerator.GetBytes(64));
    private readonly Process _process;

    private AzuriteServer() => _process = Process.Start(new ProcessStartInfo(
        "azurite-blob", "--blobHost 127.0.0.1 --blobPort 0 --inMemoryPersistence --silent --disableTelemetry")
    {
        WorkingDirectory = Path.GetTempPath(),
        RedirectStandardOutput = true,
        Environment = { ["AZURITE_ACCOUNTS"] = $"test:{_key}" },
    })!;

    public BlobContainerClient Container { get; private set; } = null!;

    /// <summary>Starts one; the test is left out where it is not installed.</summary>
    public static async Task<AzuriteServer> StartAsync()
    {
        _ = InstalledProgram.Require("azurite-blob", "npm install -g azurite");
        var server = new AzuriteServer();
        try
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(3));
            string line = "";
            while (!line.Contains("http://127.0.0.1:", StringComparison.Ordinal))
                line = await server._process.StandardOutput.ReadLineAsync(timeout.Token) ?? throw new IOException(line);
            server.Container = new BlobContainerClient(
                new Uri($"{line.Split(' ')[^1]}/test/archive"),
                new StorageSharedKeyCredential("test", server._key),
                new BlobClientOptions(BlobClientOptions.ServiceVersion.V2025_11_05));
            _ = await server.Container.CreateAsync();
            return server;
        }
        catch
        {
            server.Dispose();
            throw;
        }
    }

    public AzureStore OpenStore(string prefix, AzureAuth auth = AzureAuth.Key, string? secret = null) => new(new(
        new AzureLocation(new Uri($"{Container.Uri}/{prefix}"), auth, "/secret") { Tier = BlobTier.Hot },
        new MemorySecrets { Files = { ["/secret"] = secret ?? _key } }));

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
