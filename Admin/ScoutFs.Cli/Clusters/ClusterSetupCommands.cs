using System;
using System.Collections.Generic;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.AdminApi;
using ScoutFs.Cli.Mounts;
using ScoutFs.Cli.Offline.Files;
using ScoutFs.Cli.Shared;
using ScoutFs.Cluster.Quorum;
using ScoutFs.Cluster.Runtime.Security;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Offline.Mkfs;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Clusters;

/// <summary>The command lines of <c>cluster init</c> and <c>cluster join</c>.</summary>
internal sealed class ClusterSetupCommands
{
    private const ushort DefaultPort = 5000;

    private const string RepeatNote =
        "Needs root or an elevated administrator. Invalid input changes nothing, and repeating the command is safe.";

    private readonly Argument<string> _meta = CliArguments.Meta();
    private readonly Argument<string> _data = CliArguments.Data();
    private readonly Option<string[]> _options = MountCommand.OptionsOption();
    private readonly Option<bool> _json = CliJson.Option("Print the result as a JSON object.");

    private readonly Argument<string> _directory = new("DIR")
    {
        Description = "Mount point: a directory, which is created if necessary, or on Windows a free drive.",
    };

    private readonly Option<string?> _name = new("--name")
    {
        HelpName = "NAME",
        Description = "Name of the volume in this host's configuration. [default: the last part of the mount point]",
    };

    private readonly Option<string?> _program = new("--fence-program")
    {
        HelpName = "FILE",
        Description = "Program on this host that fences a failed node, for example by powering it off.",
    };

    private readonly Option<string?> _redfish = new("--redfish")
    {
        HelpName = "FILE",
        Description = "JSON file with the Redfish controller and credentials of each node, which are used to power off "
            + "a failed one. A private copy is installed. The token gives later hosts the first host's original file.",
    };

    private readonly Option<bool> _noService = new("--no-service")
    {
        Description = "Write certificates and configuration, but do not enable or start the service.",
    };

    private readonly Option<string?> _config = new("--config")
    {
        HelpName = "FILE",
        Description = "Write this configuration file instead of the host's, and the certificates beside it. The "
            + "service is not enabled.",
    };

    private readonly Func<string?, ClusterHost> _findHost;

    private ClusterSetupCommands(Func<string?, ClusterHost> findHost) => _findHost = findHost;

    /// <summary>Creates <c>cluster init</c>.</summary>
    /// <param name="findHost">Returns the host, given the value of <c>--config</c>.</param>
    public static CliCommand CreateInit(Func<string?, ClusterHost> findHost)
    {
        var nodes = new Option<QuorumSlot[]>("--node")
        {
            HelpName = "ADDRESS[:PORT],...",
            Description = "IPv4 addresses of the new volume's quorum members, this host included. The port is 5000 "
                + "unless one is given. Without addresses, the volume on the devices is kept.",
            AllowMultipleArgumentsPerToken = false,
            CustomParser = ParseNodes,
        };
        var fence = new Option<string?>("--fence")
        {
            HelpName = "scsi|redfish|program|confirm",
            Description = "How a failed node is fenced: by SCSI reservations, through Redfish, by a program, or by an "
                + "administrator's confirmation. [default: redfish or program if its file is given, otherwise a kept "
                + "volume's method, or confirm]",
        };
        _ = fence.AcceptOnlyFromAmong("scsi", "redfish", "program", "confirm");
        var force = new Option<bool>("--force", "-f")
        {
            Description = "Erase what the devices hold, unless they are found in use, they include the "
                + "metadata of a volume that was not cleanly unmounted, or this host keeps their volume's join token. "
                + "\"scoutfs mkfs --force\" erases the last two.",
        };
        var small = new Option<bool>("--allow-small-size", "-A")
        {
            Description = "Allow devices of less than 64 GiB.",
        };
        var command = new CliCommand(
            "init",
            "Creates a cluster and makes this host its first node. It formats the devices, stores the cluster-wide "
            + "settings on the volume, installs a certificate, writes the configuration and enables the service.")
        {
            IsTextOnly = true,
            Examples =
            {
                new("cluster init --node 10.0.0.1,10.0.0.2,10.0.0.3 --fence scsi /dev/sdb /dev/sdc /mnt/a",
                    "A new volume with three quorum members"),
                new("cluster init --node 10.0.0.1,10.0.0.2 --redfish bmc.json /dev/sdb /dev/sdc /mnt/a",
                    "Power off a failed node through its management controller"),
                new("cluster init --fence-program /etc/scoutfs/fence /dev/sdb /dev/sdc /mnt/a",
                    "Keep an existing, unmounted volume with its files and quorum slots"),
            },
            Notes =
            {
                "It prints the join token that \"cluster join\" needs on the other hosts. Keep it like a password. "
                + "If the CA key was removed from the volume, it creates a new CA and token.",
                $"These mount options are stored on the volume: {string.Join(", ", ClusterSettings.Names)}. Others "
                + "apply to this host. \"scoutfsd --help\" lists the mount options.",
                RepeatNote,
            },
        };
        var shared = new ClusterSetupCommands(findHost);
        shared.AddTo(command, nodes, fence, force, small);
        command.Validators.Add(result =>
        {
            if (result.GetResult(nodes) is null && (result.GetValue(force) || result.GetValue(small)))
                result.AddError("--force and -A apply to a new volume, which needs --node");
        });
        command.OnRun((parse, console, cancellationToken) =>
        {
            var format = parse.GetValue(nodes) is [_, ..] slots
                ? VolumeChanges.ForUser(new FormatRequest { Slots = slots, AllowSmall = parse.GetValue(small) })
                : null;
            return shared.RunAsync(
                parse,
                console,
                parse.GetValue(fence),
                setup => setup.InitAsync(format, parse.GetValue(force), cancellationToken),
                cancellationToken);
        });
        return command;
    }

    /// <summary>Creates <c>cluster join</c>.</summary>
    /// <param name="findHost">Returns the host, given the value of <c>--config</c>.</param>
    public static CliCommand CreateJoin(Func<string?, ClusterHost> findHost)
    {
        var token = new Option<string?>("--token")
        {
            HelpName = "TOKEN",
            Description = "The join token that was printed when the cluster was created.",
        };
        var tokenFile = new Option<string?>("--token-file")
        {
            HelpName = "FILE",
            Description = "A file with the join token, which keeps it out of the process list and the shell's history.",
        };
        var command = new CliCommand(
            "join",
            "Makes this host a node of a cluster. It reads the cluster-wide settings from the volume, installs a "
            + "certificate, writes the configuration and enables the service.")
        {
            IsTextOnly = true,
            Examples = { new("cluster join --token-file token /dev/sdb /dev/sdc /mnt/a", "On each other host") },
            Notes =
            {
                "A host with the address of a quorum slot takes that slot; any other host mounts without voting. "
                + "\"scoutfsd --help\" lists the mount options.",
                "With the token it renews a certificate that expires within 30 days.",
                RepeatNote,
            },
        };
        var shared = new ClusterSetupCommands(findHost);
        shared.AddTo(command, token, tokenFile);
        command.Validators.Add(result =>
        {
            if (result.GetResult(token) is not null && result.GetResult(tokenFile) is not null)
                result.AddError("give either --token or --token-file");
        });
        command.OnRun(async (parse, console, cancellationToken) =>
        {
            string? text = parse.GetValue(tokenFile) is { } file
                ? await ReadTokenAsync(file, cancellationToken)
                : parse.GetValue(token)?.Trim();
            return await shared.RunAsync(
                parse, console, fence: null, setup => setup.JoinAsync(text, cancellationToken), cancellationToken);
        });
        return command;
    }

    // The file may be a pipe, or a disk that was named by mistake.
    private static async Task<string> ReadTokenAsync(string path, CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(path);
        char[] start = new char[256];
        string text = new string(start, 0, await reader.ReadBlockAsync(start, cancellationToken)).Trim();
        return JoinSecret.IsToken(text)
            ? text
            : throw new VolumeException(
                FsError.Invalid, $"{path} does not hold a join token. It must hold the 32 hexadecimal digits alone.");
    }

    private static QuorumSlot[] ParseNodes(ArgumentResult result)
    {
        var slots = new List<QuorumSlot>();
        foreach (string node in result.Tokens.SelectMany(static token => token.Value.Split(',')))
        {
            string[] parts = node.Split(':', 2);
            ushort port = DefaultPort;
            if (QuorumSlot.TryParseAddress(parts[0], out uint address)
                && (parts.Length == 1 || ushort.TryParse(parts[1], CultureInfo.InvariantCulture, out port)))
                slots.Add(new QuorumSlot(slots.Count, address, port));
            else
                result.AddError($"'{node}' is not an IPv4 address with an optional port, such as 10.0.0.1:5000");
        }

        return [.. slots];
    }

    private static bool IsNameLetter(char letter) => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.';

    private void AddTo(CliCommand command, params Option[] own)
    {
        foreach (var option in own.Concat([_redfish, _program, _name, _options, _config, _noService, _json]))
            command.Add(option);
        command.Add(_meta);
        command.Add(_data);
        command.Add(_directory);
        _config.Validators.Add(static result =>
        {
            if (result.Tokens is [{ Value: "" }])
                result.AddError(CliArguments.EmptyMessage("--config"));
        });
        _redfish.Validators.Add(static result =>
        {
            if (result.Tokens is [{ Value: "" }])
                result.AddError(CliArguments.EmptyMessage("--redfish"));
        });
        _program.Validators.Add(static result =>
        {
            if (result.Tokens is [{ Value: var path }] && (path.Length == 0 || path.Contains(',')))
                result.AddError("--fence-program needs a path without commas");
        });
    }

    private async Task<int> RunAsync(
        ParseResult parse,
        CliConsole console,
        string? fence,
        Func<ClusterSetup, Task<ClusterMembership>> run,
        CancellationToken cancellationToken)
    {
        var request = Read(parse, fence);
        var host = _findHost(parse.GetValue(_config));
        var membership = await run(new ClusterSetup(console, host, request));
        var report = new ClusterSetupReport(console, host, membership);
        if (!parse.GetValue(_json))
            report.PrintSetup();
        var state = ClusterSetupState.Configured;
        if (request.UsesService)
        {
            await console.Output.FlushAsync(cancellationToken);
            await host.Service.EnableAsync(membership.Volume, cancellationToken);
            state = await report.WaitForNodeAsync(cancellationToken);
        }

        if (parse.GetValue(_json))
            report.WriteJson(state);
        else
            report.PrintNextSteps(state);
        return 0;
    }

    private ClusterRequest Read(ParseResult parse, string? fence)
    {
        string mountPoint = MountPointPath.Resolve(parse.GetRequiredValue(_directory));
        string last = MountPointPath.IsDrive(mountPoint) ? mountPoint[..1] : Path.GetFileName(mountPoint);
        string name = parse.GetValue(_name) ?? last;
        if (name.Length is 0 or > 64 || name[0] is '.' or '-' || !name.All(IsNameLetter))
        {
            throw new AlreadyReportedException(
                $"\"{name}\" cannot be the name of a volume. Give one with --name: up to 64 letters, digits, '-', '_' "
                + "and '.', not starting with '-' or '.'.",
                CliExitCodes.Usage);
        }

        List<string> options = [.. ClusterSettings.Split(parse.GetValue(_options) ?? [])];
        if (fence is not null)
            options.Add($"fence={fence}");
        if (parse.GetValue(_program) is { } program)
            options.Add($"fence_program={Path.GetFullPath(program)}");
        string? redfish = parse.GetValue(_redfish);
        if (redfish is not null && ClusterSettings.ValueOf(options, "fence") is { } method and not "redfish")
            throw new AlreadyReportedException($"--redfish cannot be used with fence={method}.", CliExitCodes.Usage);
        if (redfish is not null)
            options.Add("fence=redfish");
        string? refused = options.Find(static option => option == "fence=none" || ClusterSettings.NameOf(option)
            is "cluster_authority" or "cluster_certificate" or "cluster_key" or "metadev_path");
        if (refused is not null)
        {
            throw new AlreadyReportedException(
                $"The mount option {refused} cannot be used here. Leave it out, or use \"scoutfs mount\".",
                CliExitCodes.Usage);
        }

        return new ClusterRequest(name, parse.GetRequiredValue(_meta), parse.GetRequiredValue(_data), mountPoint)
        {
            Options = options,
            RedfishFile = redfish is null ? null : Path.GetFullPath(redfish),
            UsesService = !parse.GetValue(_noService) && parse.GetValue(_config) is null,
        };
    }
}
