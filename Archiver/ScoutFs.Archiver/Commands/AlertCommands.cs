using System.CommandLine;
using System.Text.Json.Nodes;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Alerting;
using ScoutFs.Archiver.Sessions;
using ScoutFs.Archiver.Settings;
using ScoutFs.Hosting;

namespace ScoutFs.Archiver.Commands;

/// <summary><c>alerts</c>.</summary>
internal static class AlertCommands
{
    /// <summary>The command.</summary>
    public static Command Create(ArchiverHost host)
    {
        var command = new ArchiverCommand(
            host, "test", "Sends a test message through each configured channel. Exits with status 1 if one fails.");
        _ = command.AddConfig();
        var json = command.AddFlag("--json", "Print a JSON object for each channel, one per line.");
        return new("alerts", "Checks the delivery of alerts.")
        {
            command.WithAction((parse, end) => TestAsync(host, command.ReadSettings(parse), parse.GetValue(json), end)),
        };
    }

    private static async Task<int> TestAsync(
        ArchiverHost host, ArchiverSettings settings, bool isJson, CancellationToken cancellationToken)
    {
        if (!settings.Alerts.HasChannel)
            throw Operands.Refusal("No alert is sent. Set alerts.mail, alerts.webhook or alerts.program.");
        var alert = new Alert(
            "test", host.Process.Host, settings.Volume, host.Time.GetUtcNow(), [], "Alerts reach this recipient.");
        int exitCode = ExitCodes.Success;
        foreach (var channel in AlertChannel.List(settings.Alerts, host.Secrets))
        {
            string? fault = await channel.TrySendAsync(alert, host.Time, cancellationToken);
            exitCode = fault is null ? exitCode : ExitCodes.Failed;
            TextTable.PrintLine(
                isJson,
                new JsonObject { ["channel"] = channel.Name, ["target"] = channel.Target, ["fault"] = fault },
                $"{channel.Name}: {fault ?? $"sent to {channel.Target}"}");
        }

        return exitCode;
    }
}
