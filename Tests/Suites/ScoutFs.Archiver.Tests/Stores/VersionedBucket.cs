using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Web;
using ScoutFs.Archiver.Stores;

namespace ScoutFs.Archiver.Tests.Stores;

/// <summary>A versioned bucket on loopback, which can limit, lock and hide its versions.</summary>
internal sealed class VersionedBucket : IDisposable
{
    private readonly ScriptedS3 _server = new();
    private readonly Lock _lock = new();

    // The newest first. A delete marker has no text.
    private readonly SortedDictionary<string, List<(string Id, string? Text)>> _keys = new(StringComparer.Ordinal);
    private int _lastId;

    public VersionedBucket() => _server.Respond = Respond;

    public enum Protection
    {
        None,
        Locked,
        Hidden,
    }

    public Protection Mode { get; set; }

    public int Limit { get; set; } = int.MaxValue;

    public int MaxVersionCount => _keys.Values.Max(versions => versions.Count);

    public int RequestCount => _server.Requests.Count;

    public int CountOf(string key) => _keys[key].Count;

    public S3Store Open() => _server.OpenStore(TimeSpan.FromMinutes(1));

    public void Add(string key, string? text, int count = 1)
    {
        _ = _keys.TryAdd(key, []);
        for (int i = 0; i < count; i++)
            _keys[key].Insert(0, ($"{++_lastId}", text));
    }

    public void Dispose() => _server.Dispose();

    private static string Error(int status, string code) =>
        ScriptedS3.Response(status, $"<Error><Code>{code}</Code></Error>");

    private static string List(IEnumerable<string> items) =>
        ScriptedS3.Response(200, $"<List><IsTruncated>false</IsTruncated>{string.Concat(items)}</List>");

    private string Respond(string request)
    {
        using var held = _lock.EnterScope();
        string[] words = request.Split(' ');
        var url = new Uri("http://127.0.0.1" + words[1]);
        var query = HttpUtility.ParseQueryString(url.Query);
        string key = url.AbsolutePath["/bucket".Length..].TrimStart('/');
        var below = _keys.Where(one => one.Key.StartsWith(query["prefix"] ?? "", StringComparison.Ordinal));
        var versions = _keys.GetValueOrDefault(key) ?? [];
        switch (words[0])
        {
            case "GET" when query[null] == "versions":
                return Mode == Protection.Hidden ? Error(403, "AccessDenied") : List(
                    from one in below
                    from version in one.Value
                    let tag = version.Text is null ? "DeleteMarker" : "Version"
                    select $"<{tag}><Key>{one.Key}</Key><VersionId>{version.Id}</VersionId>"
                        + $"<IsLatest>{version == one.Value[0]}</IsLatest>"
                        + $"<LastModified>2020-01-01T00:00:00Z</LastModified></{tag}>");
            case "GET" when key is "":
                return List(below.Where(one => one.Value is [(_, not null), ..]).Select(
                    one => $"<Contents><Key>{one.Key}</Key><Size>{one.Value[0].Text!.Length}</Size></Contents>"));
            case "GET" or "HEAD":
                return versions is [(_, { } text), ..] ? ScriptedS3.Response(200, text) : Error(404, "NoSuchKey");
            case "DELETE" when query["versionId"] is { } id:
                if (Mode != Protection.None)
                    return Error(403, "AccessDenied");
                _ = versions.RemoveAll(version => version.Id == id);
                return ScriptedS3.Response(204, "");
            case not null when versions.Count >= Limit:
                return Error(400, "MaxVersionsExceeded");
            case "DELETE":
                Add(key, null);
                return ScriptedS3.Response(204, "", header: "x-amz-delete-marker: true");
            default:
                Add(key, request[^int.Parse(request.Split("Content-Length:")[1].Split('\n')[0], null)..]);
                return ScriptedS3.Response(200, "", header: $"x-amz-version-id: {_lastId}");
        }
    }
}
