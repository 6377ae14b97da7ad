using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Amazon.Runtime;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>An HTTP server on loopback that sends the responses that a test writes.</summary>
internal sealed class ScriptedS3 : IDisposable
{
    private const string LengthHeader = "Content-Length:";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _end = new();

    public ScriptedS3()
    {
        _listener.Start();
        _ = AcceptAsync(_end.Token);
    }

    /// <summary>Makes the response to a request, of which it gets the first line, the headers and the body.</summary>
    public Func<string, string> Respond { get; set; } = _ => "";

    /// <summary>Connections stay open after their response, so that a short one stalls.</summary>
    public bool IsStalling { get; set; }

    public ConcurrentQueue<string> Requests { get; } = new();

    private S3Location Place => new(new Uri($"http://{_listener.LocalEndpoint}"), "us-east-1", "bucket", "");

    public static string Response(int status, string body, int? length = null, string header = "Server: test") =>
        $"HTTP/1.1 {status} Status\r\n{header}\r\nConnection: close\r\n"
        + $"{LengthHeader} {length ?? body.Length}\r\n\r\n{body}";

    public S3Store OpenStore(TimeSpan stallTimeout, AWSCredentials? credentials = null) => new(
        Place, credentials ?? new BasicAWSCredentials("id", "secret"))
    {
        StallTimeout = stallTimeout,
    };

    public S3Store OpenColdStore(TimeSpan requestTimeout) => new(
        Place, new BasicAWSCredentials("id", "secret"), isSlow: true)
    {
        RequestTimeout = requestTimeout,
    };

    public void Dispose()
    {
        _end.Cancel();
        _listener.Dispose();
        _end.Dispose();
    }

    private async Task AcceptAsync(CancellationToken cancellationToken)
    {
        while (true)
            _ = ServeAsync(await _listener.AcceptSocketAsync(cancellationToken), cancellationToken);
    }

    private async Task ServeAsync(Socket socket, CancellationToken cancellationToken)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        using var reader = new StreamReader(stream, Encoding.Latin1);
        var lines = new List<string>();
        while (await reader.ReadLineAsync(cancellationToken) is { Length: > 0 } line)
            lines.Add(line);
        if (lines.Contains("Expect: 100-continue"))
            await stream.WriteAsync("HTTP/1.1 100 Continue\r\n\r\n"u8.ToArray(), cancellationToken);
        string? length = lines.FirstOrDefault(line => line.StartsWith(LengthHeader, StringComparison.Ordinal));
        if (int.TryParse(length?[LengthHeader.Length..], out int count) && count > 0)
        {
            char[] body = new char[count];
            _ = await reader.ReadBlockAsync(body, cancellationToken);
            lines.Add(new string(body));
        }

        string request = string.Join('\n', lines);
        Requests.Enqueue(request);
        await stream.WriteAsync(Encoding.Latin1.GetBytes(Respond(request)), cancellationToken);
        if (IsStalling)
            await Task.Delay(Timeout.Infinite, cancellationToken);
    }
}
