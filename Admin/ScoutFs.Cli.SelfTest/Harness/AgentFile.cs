using System;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Grpc.Core;
using ScoutFs.AdminApi;
using ScoutFs.Cluster.Grpc.Admin;
using ScoutFs.Cluster.Grpc.Archive;

namespace ScoutFs.Cli.SelfTest.Harness;

/// <summary>The calls of an archive agent on one scratch file, through the node's admin API.</summary>
/// <remarks>Disposing it stages what is still offline, so that a failed check leaves no call waiting.</remarks>
internal sealed class AgentFile : IDisposable
{
    private const int MinRecallSeconds = 15;
    private const int DefaultRecallSeconds = 20;
    private const int MaxShortRecallSeconds = 30;

    // Windows reports the last close of a file some time after CloseHandle.
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(5);

    private readonly CheckContext _test;
    private readonly NodeAdminClient _node;
    private readonly string _inside;
    private readonly bool _ownsNode;
    private NodeStatus? _status;
    private ulong? _ino;
    private ulong _version;
    private byte[] _released = [];
    private int _stagedBytes;

    /// <summary>Finds the node of a file in the check's directory, or skips the check.</summary>
    public AgentFile(CheckContext test, string name)
    {
        _test = test;
        (_node, _inside) = Wait(NodeAdminClient.FindOfFileAsync(test.PathOf(name), test.Token)) ?? throw NoAccess();
        _ownsNode = true;
    }

    /// <summary>Uses the connection of another file in the same directory, which must be disposed later.</summary>
    public AgentFile(AgentFile sibling, string name)
    {
        (_test, _node, _status) = (sibling._test, sibling._node, sibling.Status);
        _inside = sibling._inside[..^Path.GetFileName(sibling._inside).Length] + name;
    }

    /// <summary>How long a call waits for a recall, unless an archiver extends that.</summary>
    public TimeSpan RecallTimeout => TimeSpan.FromSeconds(Status.Options.TryGetValue("recall_seconds", out string? text)
        ? int.Parse(text, CultureInfo.InvariantCulture)
        : DefaultRecallSeconds);

    /// <summary>Whether the mount's options make the open of an offline file wait, instead of its reads.</summary>
    public bool WaitsInOpen => RecallTimeout.TotalSeconds > MaxShortRecallSeconds && Status.RecallWaits == "open";

    private NodeStatus Status => _status ??= Wait(_node.GetStatusAsync(_test.Token));

    private ArchiveStub Archive => _node.Archive;

    private ulong Ino => _ino ??= Wait(Archive.FindFileAsync(_inside, _test.Token));

    /// <summary>Creates a hard link whose name is the file's plus a suffix.</summary>
    public void Link(string suffix) =>
        Call(Archive.CreateLinkAsync, new CreateLinkRequest { Ino = Ino, Path = Archive.ToName(_inside + suffix) });

    /// <summary>Sets the owner, group and mode as a Linux node does.</summary>
    public void SetLinuxOwner(uint uid, uint gid, UnixFileMode mode) => Call(
        Archive.SetPosixAttributesAsync,
        new PosixAttributesRequest { Ino = Ino, Uid = uid, Gid = gid, Mode = (uint)mode });

    /// <summary>The data_version. The node sets its top bit while a writer may have cached changes.</summary>
    public ulong ReadVersion() => Call(Archive.GetFileAsync, new FileRequest { Ino = Ino }).DataVersion;

    /// <summary>Releases the file. Skips the check if the mount would not let this process wait for it.</summary>
    /// <param name="bytes">The file's data, in whole blocks.</param>
    public void Release(byte[] bytes)
    {
        RequireRecalls();
        long start = _test.Time.GetTimestamp();
        while (TryRelease(bytes, ReadVersion()) is { } refusal)
        {
            Expect.That(
                _test.Time.GetElapsedTime(start) < CloseTimeout,
                $"the file is closed, but its release fails: {refusal}");
            _test.Sleep(CheckContext.PollInterval);
        }
    }

    /// <summary>Releases the file if it has this version.</summary>
    /// <returns>Why the node refused, or null.</returns>
    public string? TryRelease(byte[] bytes, ulong version)
    {
        try
        {
            var request = new ReleaseRequest { Ino = Ino, DataVersion = version, Length = (ulong)bytes.Length };
            _ = Call(Archive.ReleaseAsync, request);
            (_released, _version) = (bytes, version);
            return null;
        }
        catch (NodeAdminException exception)
        {
            return exception.Message;
        }
    }

    /// <summary>Whether the node asks agents for data of the file at or after an offset.</summary>
    public bool IsRequested(int offset = 0)
    {
        ulong ino = Ino;
        var waiters = Archive.ListAsync(Archive.ListWaiting, new WaitingRequest(), piece => piece.Waiting, _test.Token);
        return Wait(waiters.AnyAsync(one => one.Ino == ino && one.Offset >= (ulong)offset, _test.Token).AsTask());
    }

    /// <summary>Starts a call, and returns when it waits for offline data at or after an offset.</summary>
    public BackgroundCall StartWaiting(int offset, Action work)
    {
        var call = new BackgroundCall(work);
        WaitUntilRequested(offset, call);
        return call;
    }

    /// <summary>Returns when a call waits for offline data at or after an offset.</summary>
    public void WaitUntilRequested(int offset, BackgroundCall call)
    {
        while (!IsRequested(offset))
        {
            if (call.TryJoin(CheckContext.PollInterval))
                throw CheckStoppedException.Skip("the call did not wait: a cache or another agent had the data");
        }
    }

    /// <summary>Stages the data from the end of the last call up to an offset.</summary>
    public void StageTo(int endBytes)
    {
        var state = Call(Archive.GetFileAsync, new FileRequest { Ino = Ino });
        if ((long)state.OfflineBlocks * OsFiles.BlockBytes < _released.Length - _stagedBytes)
            throw CheckStoppedException.Skip("another archive agent has recalled the file");
        Stage(endBytes);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        try
        {
            if (_stagedBytes < _released.Length)
                Stage(_released.Length);
        }
        catch (NodeAdminException)
        {
            // The check has already failed or been skipped, and reports that reason.
        }
        finally
        {
            if (_ownsNode)
                _node.Dispose();
        }
    }

    private static CheckStoppedException NoAccess() =>
        CheckStoppedException.Skip("needs a ScoutFS drive of this host, and an administrator");

    private static T Wait<T>(Task<T> call)
    {
        try
        {
#pragma warning disable VSTHRD002 // A check runs on its own thread.
            return call.GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        }
        catch (NodeAdminException exception) when (exception is { Code: StatusCode.PermissionDenied, Errno: 0 })
        {
            throw NoAccess();
        }
    }

    private TReply Call<TRequest, TReply>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TReply>> method, TRequest request) =>
        Wait(Archive.CallAsync(method, request, _test.Token));

    private void Stage(int endBytes)
    {
        using var bytes = new MemoryStream(_released[_stagedBytes..endBytes]);
        _ = Wait(Archive.StageAsync(Ino, _version, (ulong)_stagedBytes, bytes, CancellationToken.None));
        _stagedBytes = endBytes;
    }

    private void RequireRecalls()
    {
        string? program = Path.GetFileNameWithoutExtension(Environment.ProcessPath);
        foreach (var (name, value) in Status.Options)
        {
            bool prevents = name switch
            {
                "recall" => value == "0",
                "recall_seconds" => RecallTimeout.TotalSeconds < MinRecallSeconds,
                "never_recall" => value.Split(':').Contains(program, StringComparer.OrdinalIgnoreCase),
                _ => false,
            };
            if (prevents)
                throw CheckStoppedException.Skip($"the mount option {name}={value} prevents a slow recall");
        }
    }
}
