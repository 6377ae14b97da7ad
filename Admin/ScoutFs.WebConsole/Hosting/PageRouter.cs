using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using ScoutFs.Platform.Text;
using ScoutFs.WebConsole.Pages;
using ScoutFs.WebConsole.Parts;
using ScoutFs.WebConsole.Sources;

namespace ScoutFs.WebConsole.Hosting;

/// <summary>Answers the requests that were admitted.</summary>
internal sealed class PageRouter(Site site)
{
    // A page is rendered with what is known after this time.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(120);
    private static readonly TimeSpan ExportPatience = TimeSpan.FromSeconds(25);

    private static readonly ServiceProvider NoServices = new ServiceCollection().BuildServiceProvider();

    private static readonly Dictionary<string, Type> Pages = new()
    {
        [""] = typeof(OverviewPage),
        ["nodes"] = typeof(NodesPage),
        ["usage"] = typeof(UsagePage),
        ["files"] = typeof(FilesPage),
        ["activity"] = typeof(ActivityPage),
        ["stores"] = typeof(StoresPage),
    };

    private static readonly Dictionary<string, string> Assets = new()
    {
        ["console.css"] = "text/css; charset=utf-8",
        ["console.js"] = "text/javascript; charset=utf-8",
        ["icon.svg"] = "image/svg+xml",
    };

    /// <summary>Renders a page.</summary>
    public static async Task<string> RenderAsync(PageRequest request)
    {
        await using var renderer = new HtmlRenderer(NoServices, NullLoggerFactory.Instance);
        var parameters = ParameterView.FromDictionary(
            new Dictionary<string, object?> { [nameof(ConsolePage.Request)] = request });
        return await renderer.Dispatcher.InvokeAsync(
            async () => (await renderer.RenderComponentAsync(Pages[request.Page], parameters)).ToHtmlString());
    }

    /// <summary>Renders the overview once, so that the first request does not wait for the compiler.</summary>
    public Task WarmUpAsync() => RenderAsync(new PageRequest(site, "", _ => null, Task.CompletedTask));

    public async Task AnswerAsync(HttpContext context, string page)
    {
        var (response, end) = (context.Response, context.RequestAborted);
        if (Assets.TryGetValue(page, out string? type))
        {
            response.ContentType = type;
            await using var asset = typeof(PageRouter).Assembly.GetManifestResourceStream(page)!;
            await asset.CopyToAsync(response.Body, end);
        }
        else if (Pages.ContainsKey(page))
        {
            string html = await RenderAsync(RequestOf(context, page, Patience));
            response.ContentType = "text/html; charset=utf-8";
            await response.WriteAsync(html, end);
        }
        else if (page == "usage.csv")
        {
            await ExportAsync(context, RequestOf(context, page, ExportPatience));
        }
        else
        {
            await AccessGate.RefuseAsync(context, StatusCodes.Status404NotFound, "There is no such page.");
        }
    }

    // A file has no place for its age, so it gets only current figures.
    private static async Task ExportAsync(HttpContext context, PageRequest request)
    {
        string key = UsageTable.KeyOf(request);
        var usage = request.IsVolumeUnknown || request.Volume.Archiver is null ? null : await request.ReadAsync(
            UsageTable.SourceOf(request.Volume, key) with { Name = $"usage.csv {key} {request.Now.UtcTicks}" });
        if (usage is not { Error: null, Value: { } value })
        {
            string cause = usage is null ? "No archiver is known for it." : usage.Error ?? "There was no answer.";
            await AccessGate.RefuseAsync(
                context, StatusCodes.Status503ServiceUnavailable, $"The usage is unknown. {NameText.Escape(cause)}");
            return;
        }

        // Excel needs the byte order mark to read UTF-8.
        context.Response.ContentType = "text/csv; charset=utf-8";
        context.Response.Headers.ContentDisposition = $"attachment; filename=\"usage-by-{key}.csv\"";
        await context.Response.WriteAsync('\ufeff' + UsageTable.ToCsv(value), context.RequestAborted);
    }

    private PageRequest RequestOf(HttpContext context, string page, TimeSpan patience) => new(
        site,
        page,
        key => context.Request.Query[key].FirstOrDefault(),
        Task.Delay(patience, site.Time, context.RequestAborted));
}
