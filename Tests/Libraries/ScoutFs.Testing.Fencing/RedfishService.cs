using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace ScoutFs.Testing.Fencing;

/// <summary>A management controller on loopback, after the Redfish specification (DSP0266) and its ComputerSystem,
/// ManagerAccount and Role schemas.</summary>
/// <remarks>A reset takes effect after some reads of the system, not after some time.</remarks>
internal sealed class RedfishService : IAsyncDisposable
{
    public const string User = "fence";
    public const string Password = "s3cret-p\u00e4ss";

    private const string Root = "/redfish/v1";

    private readonly Lock _mutex = new();
    private readonly X509Certificate2 _certificate;
    private readonly WebApplication _server;

    private RedfishService(string hostName, bool isExpired)
    {
        var now = DateTimeOffset.UtcNow;
        using var authorityKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Controllers", authorityKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var authority = request.CreateSelfSigned(now.AddDays(-9), now.AddDays(9));
        Authority = authority.ExportCertificatePem();

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        request = new CertificateRequest("CN=controller", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        if (IPAddress.TryParse(hostName, out var address))
            names.AddIpAddress(address);
        else
            names.AddDnsName(hostName);
        request.CertificateExtensions.Add(names.Build());
        using var issued = request.Create(authority, now.AddDays(-2), now.AddDays(isExpired ? -1 : 1), [1]);
        _certificate = issued.CopyWithPrivateKey(key);

        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        _ = builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(options =>
            options.Listen(IPAddress.Loopback, 0, listener => listener.UseHttps(_certificate)));
        _server = builder.Build();
        _server.Run(ServeAsync);
    }

    /// <summary>https://127.0.0.1:PORT.</summary>
    public string Url => _server.Urls.Single();

    /// <summary>The CA certificate, PEM.</summary>
    public string Authority { get; }

    public string Fingerprint => _certificate.GetCertHashString(HashAlgorithmName.SHA256);

    /// <summary>The systems by ID. The collection has one member a page.</summary>
    public SortedDictionary<string, Machine> Systems { get; } = new(StringComparer.Ordinal) { ["1"] = new Machine() };

    /// <summary>The first system.</summary>
    public Machine Host => Systems["1"];

    /// <summary>The role of the account; null: an operator from a directory, which is not listed.</summary>
    public string? Role { get; set; } = "Operator";

    /// <summary>The password that the account has now.</summary>
    public string AccountPassword { get; set; } = Password;

    /// <summary>Every request, as "METHOD PATH".</summary>
    public ConcurrentQueue<string> Requests { get; } = new();

    /// <summary>The reset type of every reset that was requested, even a refused one.</summary>
    public ConcurrentQueue<string> Resets { get; } = new();

    /// <summary>Sees each request first, and returns true if it has responded.</summary>
    public Func<HttpContext, Task<bool>> Intercept { get; set; } = static _ => Task.FromResult(false);

    public static async Task<RedfishService> StartAsync(string hostName = "127.0.0.1", bool isExpired = false)
    {
        var service = new RedfishService(hostName, isExpired);
        await service._server.StartAsync();
        return service;
    }

    /// <summary>Its entry in a Redfish file, with a pinned certificate.</summary>
    public string Entry(string more = "") => $$"""{ "url": "{{Url}}", "sha256": "{{Fingerprint}}", {{more}} }""";

    public async ValueTask DisposeAsync()
    {
        await _server.StopAsync(new CancellationToken(canceled: true));
        await _server.DisposeAsync();
        _certificate.Dispose();
    }

    private static JsonObject Link(string path) => new() { ["@odata.id"] = Root + path };

    private static (int, JsonObject?) Error(int status, string id, string message) => (status, new JsonObject
    {
        ["error"] = new JsonObject
        {
            ["code"] = "Base.1.8.GeneralError",
            ["message"] = "See ExtendedInfo.",
            ["@Message.ExtendedInfo"] =
                new JsonArray(new JsonObject { ["MessageId"] = $"Base.1.8.{id}", ["Message"] = message }),
        },
    });

    private static (int, JsonObject?) Forbidden() => Error(403, "InsufficientPrivilege", "That is not permitted.");

    private async Task ServeAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        Requests.Enqueue($"{request.Method} {request.Path}");
        if (await Intercept(context))
            return;
        string? type = null;
        if (request.Method == "POST" && request.HasJsonContentType())
            type = (string?)(await JsonNode.ParseAsync(request.Body))?["ResetType"];
        JsonObject? body;
        lock (_mutex)
            (response.StatusCode, body) = Respond(request, type);
        response.Headers["OData-Version"] = "4.0";
        if (response.StatusCode == 401)
            response.Headers.WWWAuthenticate = "Basic realm=\"controller\"";
        if (response.StatusCode == 202)
            response.Headers.Location = $"{Root}/TaskService/TaskMonitors/1";
        if (body is null)
            return;
        response.ContentType = "application/json";
        await response.WriteAsync(body.ToJsonString());
    }

    private (int Status, JsonObject? Body) Respond(HttpRequest request, string? resetType)
    {
        string path = request.Path.Value!.TrimEnd('/');
        if (request.Headers["OData-Version"] is [{ } version] && version != "4.0")
            return Error(412, "HeaderInvalid", "The OData version is not supported.");

        // Only the service root needs no authentication.
        if (path == Root && request.Method == "GET")
            return (200, new() { [nameof(Systems)] = Link("/Systems"), ["AccountService"] = Link("/AccountService") });
        string credentials = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{User}:{AccountPassword}"));
        if (request.Headers.Authorization != $"Basic {credentials}")
            return Error(401, "NoValidSession", "There is no valid session.");
        return (request.Method, path.Split('/')) switch
        {
            ("GET", [_, "redfish", "v1", "Systems"]) =>
                (200, PageOf(int.TryParse(request.Query["p"], out int p) ? p : 0)),
            ("GET", [_, "redfish", "v1", "Systems", var id]) when Systems.TryGetValue(id, out var system) =>
                (200, system.Read(id)),
            ("POST", [_, "redfish", "v1", "Systems", var id, "Actions", "Reset"])
                when Systems.TryGetValue(id, out var system) => Reset(system, resetType),
            ("GET", [_, "redfish", "v1", "AccountService", .. var rest]) => ReadAccounts(rest),
            _ => Error(404, "ResourceMissingAtURI", "The resource was not found."),
        };
    }

    private JsonObject PageOf(int page)
    {
        var collection = new JsonObject
        {
            ["Members@odata.count"] = Systems.Count,
            ["Members"] = new JsonArray([.. Systems.Keys.Skip(page).Take(1).Select(id => Link($"/Systems/{id}"))]),
        };
        if (page + 1 < Systems.Count)
            collection["Members@odata.nextLink"] = $"{Root}/Systems?p={page + 1}";
        return collection;
    }

    private (int, JsonObject?) ReadAccounts(string[] path) => path switch
    {
        [] => (200, new() { ["Accounts"] = Link("/AccountService/Accounts") }),
        ["Accounts"] => (200, new()
        {
            ["Members"] = new JsonArray(Link("/AccountService/Accounts/1"), Link("/AccountService/Accounts/2")),
        }),
        ["Accounts", "2"] when Role is not null => (200, new()
        {
            ["UserName"] = User,
            ["RoleId"] = Role,
            ["Links"] = new JsonObject { [nameof(Role)] = Link($"/AccountService/Roles/{Role}") },
        }),
        ["Roles", var role] => (200, new()
        {
            ["AssignedPrivileges"] = role == "ReadOnly"
                ? new JsonArray("Login", "ConfigureSelf")
                : new JsonArray("Login", "ConfigureSelf", "ConfigureComponents"),
        }),
        _ => Forbidden(),
    };

    private (int, JsonObject?) Reset(Machine system, string? type)
    {
        Resets.Enqueue(type ?? "");
        if (Role == "ReadOnly")
            return Forbidden();
        if (!system.ResetTypes.Contains(type))
            return Error(400, "ActionParameterNotSupported", "The reset type is not supported.");
        bool isRedundant = system.IsReportedOff
            ? system.ChecksReportedState && type != "On"
            : system.PowerState == (type == "On" ? "On" : "Off");
        if (isRedundant)
            return Error(409, "ResourceInStandby", "The system is already in that state.");
        system.IsReportedOff &= type != "On";
        system.Begin(type == "On" ? "On" : "Off");
        return (system.ResetStatus, null);
    }

    /// <summary>A ComputerSystem.</summary>
    internal sealed class Machine
    {
        private string? _goal;
        private int _readsLeft;

        public string PowerState { get; set; } = "On";

        /// <summary>The controller reports Off whatever the power, and accepts any reset, until one requests On.
        /// OpenBMC does that after it has restarted beside a host that does not answer it.</summary>
        public bool IsReportedOff { get; set; }

        /// <summary>While it reports Off wrongly, the controller refuses to remove power.</summary>
        public bool ChecksReportedState { get; set; }

        public Guid? Uuid { get; set; } = Guid.NewGuid();

        public string[] ResetTypes { get; set; } = ["On", "ForceOff", "GracefulShutdown", "ForceRestart"];

        /// <summary>How many reads after a reset show the state in between.</summary>
        public int TransitionReads { get; set; } = 1;

        /// <summary>The HTTP status of an accepted reset: 204, or 202 for a task.</summary>
        public int ResetStatus { get; set; } = 204;

        public void Begin(string goal) => (_goal, _readsLeft, PowerState) = (goal, TransitionReads, $"Powering{goal}");

        public JsonObject Read(string id)
        {
            if (_goal is not null && _readsLeft-- <= 0)
                (PowerState, _goal) = (_goal, null);
            return new JsonObject
            {
                ["@odata.id"] = $"{Root}/Systems/{id}",
                ["Id"] = id,
                ["UUID"] = Uuid?.ToString(),
                [nameof(PowerState)] = IsReportedOff ? "Off" : PowerState,
                ["Actions"] = new JsonObject
                {
                    ["#ComputerSystem.Reset"] = new JsonObject
                    {
                        ["target"] = $"{Root}/Systems/{id}/Actions/Reset",
                        ["ResetType@Redfish.AllowableValues"] = JsonSerializer.SerializeToNode(ResetTypes),
                    },
                },
            };
        }
    }
}
