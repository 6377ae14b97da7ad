using System;
using System.Collections.Generic;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Threading;

namespace ScoutFs.WebConsole.Hosting;

/// <summary>One-time links, and the sessions that they begin. Thread-safe.</summary>
/// <remarks>A browser sends the cookies of a host to all its ports, where other users can listen. So all pages are
/// below a secret path, to which the cookie is limited.</remarks>
/// <param name="publish">Receives the path of each new link.</param>
/// <param name="time">Clock.</param>
internal sealed class SignIn(Action<string> publish, TimeProvider time)
{
    public const string Cookie = "scoutfs-console";
    public const string LinkPrefix = "/sign-in/";

    private const int MaxSessions = 32;

    /// <summary>A session ends when it has had no request for this long.</summary>
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromHours(12);

    private readonly Lock _mutex = new();

    // Guarded by _mutex. The values are the times of last use.
    private readonly Dictionary<string, long> _sessions = [];
    private string? _link;

    /// <summary>The path of all pages, with a slash at both ends.</summary>
    public string Root { get; } = $"/{RandomNumberGenerator.GetHexString(16, lowercase: true)}/";

    /// <summary>Replaces the link.</summary>
    /// <returns>The path of the new one.</returns>
    public string NewLink()
    {
        lock (_mutex)
        {
            publish(_link = LinkPrefix + NewSecret());
            return _link;
        }
    }

    /// <summary>Uses up the link.</summary>
    /// <returns>The value of the new session's cookie; null if the path is not the current link.</returns>
    public string? TryBegin(string path)
    {
        lock (_mutex)
        {
            if (_link is null || !AreEqual(path, _link))
                return null;
            _ = NewLink();
            if (_sessions.Count == MaxSessions)
                _ = _sessions.Remove(_sessions.MinBy(session => session.Value).Key);
            string secret = NewSecret();
            _sessions[secret] = time.GetTimestamp();
            return secret;
        }
    }

    /// <summary>Whether a cookie belongs to a session.</summary>
    public bool Admits(string? cookie)
    {
        lock (_mutex)
        {
            if (_sessions.Keys.FirstOrDefault(secret => AreEqual(cookie ?? "", secret)) is not { } found
                || time.GetElapsedTime(_sessions[found]) > IdleTimeout)
                return false;
            _sessions[found] = time.GetTimestamp();
            return true;
        }
    }

    private static string NewSecret() => RandomNumberGenerator.GetHexString(32, lowercase: true);

    private static bool AreEqual(string one, string other) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(one), Encoding.UTF8.GetBytes(other));
}
