using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Runtime.Wire;
using ScoutFs.Platform.Hosts;

namespace ScoutFs.Cluster.Runtime.Fencing.Redfish;

/// <summary>The ComputerSystem resource of one host on its controller.</summary>
/// <remarks>Not thread-safe. Failures are <see cref="RedfishException"/>s.</remarks>
internal sealed class RedfishSystem(RedfishController controller) : IDisposable
{
    private const int MaxMembers = 256;

    private readonly RedfishConnection _connection = new(controller);
    private RedfishValue _root;
    private RedfishValue _resource;
    private string _link = "";

    /// <summary>The PowerState as last read: "On", "Off", "PoweringOn", "PoweringOff", "Paused" or "unknown".</summary>
    public string PowerState => _connection.Quote(_resource["PowerState"].Text ?? "unknown");

    /// <summary>The controller reported that the host is off. "PoweringOff" does not count.</summary>
    public bool IsOff => _resource["PowerState"].Text == "Off";

    /// <summary>The system's UUID; null if the controller reports none, or a placeholder.</summary>
    public Guid? Uuid => UuidOf(_resource);

    private RedfishValue Reset => _resource["Actions"]["#ComputerSystem.Reset"];

    /// <summary>Finds the system, and verifies the UUID that its entry gives. Call it first.</summary>
    public async Task FindAsync(CancellationToken cancellationToken)
    {
        _root = await _connection.GetAsync("/redfish/v1/", cancellationToken);
        var links = await ListAsync(_root["Systems"].Link, cancellationToken);
        string ids = _connection.Quote(string.Join(", ", links.Select(IdOf)));
        if (controller.SystemId is { } id)
            links = links.FindAll(link => IdOf(link) == IdOf(id));
        if (links.Count == 0 || (links.Count > 1 && controller.Uuid is null))
        {
            throw new RedfishException(ids.Length == 0
                ? $"{controller} lists no systems. Check that it is the controller of {controller.Name}."
                : $"{controller} has the systems {ids}. Name that of {controller.Name} with \"system\".");
        }

        foreach (string link in links)
        {
            _link = link;
            await RefreshAsync(cancellationToken);
            if (controller.Uuid is not { } wanted || SystemUuid.AreSame(wanted, Uuid))
                return;
        }

        string found = links.Count == 1 ? $"the UUID {Uuid?.ToString() ?? "none"}" : "other UUIDs";
        throw new RedfishException(
            $"{controller} reports {found}, but {controller.Name} has {controller.Uuid}. Correct its \"url\" or "
            + "\"system\", or its \"uuid\" if the mainboard was replaced.");
    }

    /// <summary>Reads the power state again.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken) =>
        _resource = await _connection.GetAsync(_link, cancellationToken);

    /// <summary>Requests a reset, such as "ForceOff" or "On". The power state may change later, or never.</summary>
    public Task ResetAsync(string type, CancellationToken cancellationToken) => _connection.PostAsync(
        Reset["target"].Text ?? throw NoReset(), $$"""{"ResetType":"{{type}}"}""", cancellationToken);

    /// <summary>Checks, only by reading, that the system can be powered off with this account.</summary>
    public async Task<FenceCheck> CheckAsync(CancellationToken cancellationToken)
    {
        if (Reset["target"].Text is null)
            throw NoReset();
        if (_resource["PowerState"].Text is null)
            throw new RedfishException($"{this} reports no PowerState, so a fence could never be confirmed.");
        string[] types = Reset["ResetType@Redfish.AllowableValues"].Texts;
        if (types.Length == 0 && Reset["@Redfish.ActionInfo"].Text is { } info)
        {
            types = (await _connection.GetAsync(info, cancellationToken))["Parameters"].Items
                .FirstOrDefault(static parameter => parameter["Name"].Text == "ResetType")["AllowableValues"].Texts;
        }

        // Some controllers list only the resets that apply to the current state.
        if (types.Length > 0 && !types.Contains("ForceOff") && !IsOff)
            throw new RedfishException($"{this} does not offer the reset type ForceOff. Use a fence program.");
        string state = $"{this} is {PowerState}";
        var (role, privileges) = await FindRoleAsync(cancellationToken);
        if (privileges.Contains("ConfigureComponents") || role is "Operator" or "Administrator")
            return new(FenceVerdict.Verified, $"{state}, and the account may power it off.");
        return role == "ReadOnly"
            ? new(FenceVerdict.Failed, $"{state}, but the account has the role ReadOnly. Give it the role Operator.")
            : new(
                FenceVerdict.NotVerified,
                $"Not verified: {state}, but the controller does not show whether the account may power it off.");
    }

    /// <summary>The URL of the resource, for messages.</summary>
    public override string ToString() => $"{controller}{_connection.Quote(_link)}";

    /// <inheritdoc/>
    public void Dispose() => _connection.Dispose();

    private static string IdOf(string link) => link.TrimEnd('/').Split('/')[^1];

    private static Guid? UuidOf(RedfishValue system) => SystemUuid.Parse(system["UUID"].Text);

    private RedfishException NoReset() => new($"{this} has no action ComputerSystem.Reset. Use a fence program.");

    private async Task<List<string>> ListAsync(string? link, CancellationToken cancellationToken)
    {
        List<string> members = [];
        for (int page = 0; link is not null && page < MaxMembers && members.Count < MaxMembers; page++)
        {
            var collection = await _connection.GetAsync(link, cancellationToken);
            members.AddRange(collection["Members"].Items.Select(static member => member.Link).OfType<string>());
            link = collection["Members@odata.nextLink"].Text;
        }

        return members;
    }

    // An account may read itself, but not the others. Directory accounts are not listed at all.
    private async Task<(string? Role, string[] Privileges)> FindRoleAsync(CancellationToken cancellationToken)
    {
        var accounts = (await TryGetAsync(_root["AccountService"].Link))["Accounts"];
        foreach (var member in (await TryGetAsync(accounts.Link))["Members"].Items.Take(MaxMembers))
        {
            var account = await TryGetAsync(member.Link);
            if (account["UserName"].Text != controller.User)
                continue;
            var role = await TryGetAsync(account["Links"]["Role"].Link);
            return (account["RoleId"].Text, role["AssignedPrivileges"].Texts);
        }

        return (null, []);

        async Task<RedfishValue> TryGetAsync(string? link)
        {
            try
            {
                return link is null ? default : await _connection.GetAsync(link, cancellationToken);
            }
            catch (RedfishException exception) when (!exception.IsUnreachable)
            {
                return default;
            }
        }
    }
}
