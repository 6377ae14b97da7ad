using System;
using System.Net;
using System.Text;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;
using ScoutFs.Hosting;

namespace ScoutFs.WebConsole.Hosting;

/// <summary>Decides on every request before any data is read.</summary>
/// <param name="signIn">Null: clients have the configured token or certificate.</param>
internal sealed class AccessGate(SignIn? signIn)
{
    private const string Policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
        + "connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

    private const string LinkAdvice = "For a new link, run \"scoutfs-console link\" on this host as an administrator.";

    /// <summary>Ends a request with a message.</summary>
    public static Task RefuseAsync(HttpContext context, int status, string message)
    {
        (context.Response.StatusCode, context.Response.ContentType) = (status, "text/plain; charset=utf-8");
        return context.Response.WriteAsync(message + "\n", context.RequestAborted);
    }

    /// <summary>Answers a request that gets no page.</summary>
    /// <returns>The page's name if the request is admitted; otherwise null.</returns>
    public async Task<string?> AdmitAsync(WebListener listener, HttpContext context)
    {
        var (request, headers) = (context.Request, context.Response.Headers);
        (headers.ContentSecurityPolicy, headers.CacheControl) = (Policy, "no-store");
        (headers.XContentTypeOptions, headers["Referrer-Policy"]) = ("nosniff", "no-referrer");
        (headers["Cross-Origin-Resource-Policy"], headers["Cross-Origin-Opener-Policy"]) =
            ("same-origin", "same-origin");
        string path = request.Path.Value ?? "/";
        if (!IsOwnHost(listener, context))
        {
            await RefuseAsync(context, StatusCodes.Status421MisdirectedRequest, "That is not a name of this console. "
                + "Use the address that it has printed, or a name in its certificate.");
        }
        else if (!HttpMethods.IsGet(request.Method))
        {
            headers.Allow = "GET";
            await RefuseAsync(context, StatusCodes.Status405MethodNotAllowed, "The console changes nothing.");
        }
        else if (signIn is null)
        {
            if (listener.Credentials.Admits(AsBearer(request.Headers.Authorization.ToString())))
                return path.TrimStart('/');
            listener.Warn(context.Connection.RemoteIpAddress, "it did not send the token of access.tokenFile");
            headers.WWWAuthenticate = "Basic realm=\"ScoutFS\"";
            await RefuseAsync(
                context, StatusCodes.Status401Unauthorized, "Sign in with any name, and the token as the password.");
        }
        else if (signIn.TryBegin(path) is { } session)
        {
            // Strict would withhold the cookie after a redirect from a link on another site, such as a web terminal.
            var options = new CookieOptions
            {
                Path = signIn.Root,
                HttpOnly = true,
                SameSite = SameSiteMode.Lax,
                Secure = request.IsHttps,
            };
            context.Response.Cookies.Append(SignIn.Cookie, session, options);
            context.Response.Redirect(signIn.Root);
        }
        else if (path.StartsWith(signIn.Root, StringComparison.Ordinal)
            && signIn.Admits(request.Cookies[SignIn.Cookie]))
        {
            return path[signIn.Root.Length..];
        }
        else
        {
            string cause = path.StartsWith(SignIn.LinkPrefix, StringComparison.Ordinal)
                ? "This link was used, or is invalid."
                : "You are not signed in.";
            await RefuseAsync(context, StatusCodes.Status401Unauthorized, $"{cause} {LinkAdvice}");
        }

        return null;
    }

    // Any web site can make its own name resolve to this address. The port may differ through a tunnel.
    private static bool IsOwnHost(WebListener listener, HttpContext context)
    {
        string host = context.Request.Host.Host.Trim('[', ']');
        var local = context.Connection.LocalIpAddress!;
        local = local.IsIPv4MappedToIPv6 ? local.MapToIPv4() : local;
        bool isLoopback = IPAddress.TryParse(host, out var named)
            ? IPAddress.IsLoopback(named)
            : host.Equals("localhost", StringComparison.OrdinalIgnoreCase);
        return local.Equals(named) || (isLoopback && IPAddress.IsLoopback(local))
            || listener.Credentials.IsCertifiedFor(host);
    }

    // A browser can send the token only as a password.
    private static string AsBearer(string authorization)
    {
        byte[] bytes = new byte[authorization.Length];
        return authorization.Split(' ', 2) is [var scheme, var encoded]
            && scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase)
            && Convert.TryFromBase64String(encoded, bytes, out int count)
                ? $"Bearer {Encoding.UTF8.GetString(bytes, 0, count).Split(':', 2)[^1]}"
                : authorization;
    }
}
