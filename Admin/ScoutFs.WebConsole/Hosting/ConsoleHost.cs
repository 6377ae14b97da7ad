using System;
using System.IO;
using System.Net;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;
using ScoutFs.Hosting;
using ScoutFs.WebConsole.Readings;
using ScoutFs.WebConsole.Sources;

namespace ScoutFs.WebConsole.Hosting;

/// <summary>Runs the console.</summary>
internal static class ConsoleHost
{
    /// <summary>Serves pages until it is canceled.</summary>
    /// <param name="settings">The configuration.</param>
    /// <param name="started">Receives the first link.</param>
    /// <param name="stop">Ends it.</param>
    /// <exception cref="NodeException">The address or a credential is unusable.</exception>
    public static async Task RunAsync(ConsoleSettings settings, Action<string> started, CancellationToken stop)
    {
        var time = TimeProvider.System;
        using var cache = new ReadingCache(time);
        var site = new Site(settings.MountPoints, settings.Archivers, cache, time);
        string origin = "";
        var signIn = settings.UsesLink ? new SignIn(path => Publish(origin + path), time) : null;
        var (gate, router) = (new AccessGate(signIn), new PageRouter(site));
        var listener = new WebListener("console", settings.Address, settings.Access, AnswerAsync, time, new ErrorLog());
        await listener.StartAsync(
            reason => $"Cannot listen at {settings.Address}: {reason}. Choose another address. If a console is running "
                + "already, \"scoutfs-console link\" prints its link.",
            stop);
        await using (listener)
        {
            origin = listener.Address.GetLeftPart(UriPartial.Authority);
            if (settings.Address.Address.Equals(IPAddress.Any) || settings.Address.Address.Equals(IPAddress.IPv6Any))
                origin = $"https://{Dns.GetHostName()}:{listener.Address.Port}";
            if (signIn is null)
                Publish(origin + "/");
            await router.WarmUpAsync();
            started(origin + (signIn?.NewLink() ?? "/"));
            await site.WatchAsync(stop);
        }

        LinkFiles.Remove();

        async Task AnswerAsync(WebListener own, HttpContext context)
        {
            try
            {
                if (await gate.AdmitAsync(own, context) is { } page)
                    await router.AnswerAsync(context, page);
            }
            catch (Exception exception) when (!context.RequestAborted.IsCancellationRequested)
            {
                await Console.Error.WriteLineAsync($"A page has failed: {exception}", CancellationToken.None);
                await AccessGate.RefuseAsync(
                    context, StatusCodes.Status500InternalServerError, "This page has failed. See the console's log.");
            }
        }
    }

    // The console must also work on a host whose system disk is full.
    private static void Publish(string link)
    {
        try
        {
            LinkFiles.Write(link);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"\"scoutfs-console link\" will not work. {exception.Message}");
        }
    }
}
