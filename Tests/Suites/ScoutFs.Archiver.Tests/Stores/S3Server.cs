using System;
using System.Diagnostics;
using System.IO;
using System.Net;
using System.Net.Sockets;
using System.Threading.Tasks;
using Amazon.Runtime;
using Amazon.S3;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>A real S3 server (SeaweedFS) on this machine alone, with everything in a directory of its own.</summary>
internal sealed class S3Server : IDisposable
{
    public const string KeyId = "trial";
    public const string Secret = "trialsecret";

    private const string Program = "weed";
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);

    private readonly string _directory = Directory.CreateTempSubdirectory("scoutfs-s3-").FullName;
    private readonly Process _process;

    private S3Server(string program)
    {
        string identities = Path.Combine(_directory, "identities.json");
        File.WriteAllText(
            identities,
            $$"""
            { "identities": [{ "name": "test", "actions": ["Admin", "Read", "Write", "List"],
              "credentials": [{ "accessKey": "{{KeyId}}", "secretKey": "{{Secret}}" }] }] }
            """);

        // Each has a second port, greater by 10,000.
        int[] ports = FindPorts(4);
        Endpoint = new Uri($"http://127.0.0.1:{ports[3]}");
        _process = Process.Start(new ProcessStartInfo(program)
        {
            WorkingDirectory = _directory,
            RedirectStandardError = true,
            RedirectStandardOutput = true,
            ArgumentList =
            {
                "server", $"-dir={_directory}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", $"-master.port={ports[0]}",
                $"-volume.port={ports[1]}", "-filer", $"-filer.port={ports[2]}", "-s3", $"-s3.port={ports[3]}",
                "-s3.port.iceberg=0", $"-s3.config={identities}", "-master.telemetry=false",
                "-master.volumeSizeLimitMB=64", "-volume.max=0", "-volume.preStopSeconds=0",
            },
        })!;
        _process.OutputDataReceived += static (_, _) => { };
        _process.ErrorDataReceived += static (_, _) => { };
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Where it answers.</summary>
    public Uri Endpoint { get; }

    /// <summary>Starts one with a bucket; the test is left out where it is not installed.</summary>
    public static async Task<S3Server> StartAsync(string bucket)
    {
        var server = new S3Server(InstalledProgram.Require(Program, "micromamba install -c conda-forge seaweedfs"));
        var start = Stopwatch.StartNew();
        using var client = server.OpenClient();
        while (true)
        {
            try
            {
                _ = await client.PutBucketAsync(bucket);
                return server;
            }
            catch (Exception exception) when (start.Elapsed < WaitTimeout && exception is AmazonServiceException
                or AmazonClientException or System.Net.Http.HttpRequestException)
            {
                await Task.Delay(200);
            }
            catch
            {
                server.Dispose();
                throw;
            }
        }
    }

    /// <summary>A client for what the archiver does not do.</summary>
    public AmazonS3Client OpenClient() => new(new BasicAWSCredentials(KeyId, Secret), new AmazonS3Config
    {
        ServiceURL = Endpoint.ToString(),
        AuthenticationRegion = "us-east-1",
        ForcePathStyle = true,
        MaxErrorRetry = 0,
    });

    /// <summary>A store in its bucket.</summary>
    public S3Store OpenStore(string bucket, string prefix) =>
        new(new S3Location(Endpoint, "us-east-1", bucket, prefix), new BasicAWSCredentials(KeyId, Secret));

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
        _process.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private static int[] FindPorts(int count)
    {
        // The second ports also stay below 32,768, where any connection could take one before the server binds it.
        const int First = 16_000;
        int next = First + Random.Shared.Next(6_000);
        int[] ports = new int[count];
        for (int i = 0; i < count; next++)
        {
            if (IsFree(next) && IsFree(next + 10_000))
                ports[i++] = next;
        }

        return ports;
    }

    private static bool IsFree(int port)
    {
        using var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
