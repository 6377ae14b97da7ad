using System;
using System.Collections.Generic;
using System.CommandLine;
using System.IO;
using System.Linq;
using ScoutFs.AdminApi;
using ScoutFs.Devices;
using ScoutFs.Hosting;
using ScoutFs.Platform.Text;

namespace ScoutFs.Service;

/// <summary>The command line.</summary>
internal sealed class NodeArguments
{
    private readonly Option<string?> _volume = new("--volume")
    {
        Description = "A volume of the machine's configuration; other options have precedence over it.",
        HelpName = "NAME",
    };

    private readonly Option<string?> _meta = new("--meta")
    {
        Description = "Metadata device or image file.",
        HelpName = "META",
    };

    private readonly Option<string?> _data = new("--data")
    {
        Description = "Data device or image file.",
        HelpName = "DATA",
    };

    private readonly Option<string?> _mountPoint = new("--mount-point")
    {
        Description = "Directory to mount on; it must exist.",
        HelpName = "DIR",
    };

    private readonly Option<string[]> _options = new("-o")
    {
        Description = "Mount options, separated by commas.",
        HelpName = "NAME=VALUE,...",
    };

    private readonly Option<bool> _takeOver = new("--take-over")
    {
        Description = "Says that whoever holds the volume is dead and stays so; recovers the volume first.",
    };

    private readonly Option<string?> _socket = new("--socket")
    {
        Description = "Where to listen for administration, instead of the usual place.",
        HelpName = "PATH",
    };

    private readonly Option<string?> _metrics = new("--metrics-address")
    {
        Description = "Loopback address for /healthz and /metrics, besides the socket: 127.0.0.1:9117.",
        HelpName = "ADDRESS:PORT",
    };

    private readonly Option<string?> _config = new("--config")
    {
        Description = $"Configuration of the machine, instead of {SettingsFiles.MachineFile}.",
        HelpName = "PATH",
    };

    private readonly Option<bool> _service = new("--service")
    {
        Description = "Keeps all volumes of the configuration mounted, each by a program of its own.",
    };

    private readonly Option<int?> _readyFd = new("--ready-fd")
    {
        Description = "Writes one line of JSON to this descriptor when mounted or failed, then leaves the terminal.",
        HelpName = "N",
    };

    private readonly Option<bool> _untilEof = new("--until-eof")
    {
        Description = "Unmounts and ends when standard input ends.",
    };

    private readonly Option<bool> _check = new("--check")
    {
        Description = "Validates the command line and the configuration, and exits without opening the devices.",
    };

    private readonly RootCommand _root;
    private readonly Option[] _alone;

    /// <summary>Describes the command line.</summary>
    public NodeArguments()
    {
        var lines = NodeOptionTable.All.Select(option =>
            $"  {option.Name}{(option.Range.Length > 0 ? "=" + option.Range : "")}: {option.Meaning}");
        _root = new RootCommand(
            "Hosts one mounted scoutfs volume; \"scoutfs mount\" starts it.\n\nMount options, besides those of "
            + "mount(8) for any filesystem:\n" + string.Join('\n', lines));
        _root.HelpName = "scoutfsd";
        Option[] all =
        [
            _volume, _service, _meta, _data, _mountPoint, _options, _takeOver, _socket, _metrics, _config, _readyFd,
            _untilEof, _check,
        ];
        foreach (var option in all)
            _root.Add(option);
        _alone = [.. all.Except([_service, _config])];
    }

    /// <summary>Descriptor that waits for the report of the start, or null.</summary>
    public int? ReadyFd { get; private set; }

    /// <summary>End with standard input.</summary>
    public bool IsUntilEof { get; private set; }

    /// <summary>Reads a command line.</summary>
    /// <returns>Null when it asked for help or the version, which was answered.</returns>
    /// <exception cref="NodeException">It is wrong.</exception>
    public ParseResult? Parse(string[] args)
    {
        args = ProgramArguments.Restore(args);
        var parse = _root.Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null });
        if (parse.Errors.Count == 0 && parse.Action is not null)
        {
            _ = parse.Invoke();
            return null;
        }

        // Before anything can fail: somebody may wait there.
        if (parse.GetResult(_readyFd) is { Errors: var errors } && !errors.Any())
            ReadyFd = parse.GetValue(_readyFd);
        if (OperatingSystem.IsWindows() && ReadyFd is not (null or 1))
            throw Refusal("--ready-fd can be 1 only on Windows: standard output.");
        if (args.FirstOrDefault(arg => NameText.HasOtherBytes(arg)) is { } other)
        {
            throw Refusal(
                $"'{NameText.Readable(other)}' is no UTF-8, which this program needs. Rename it, or name a symbolic "
                + "link to it.");
        }

        if (parse.Errors.Count > 0)
        {
            string faults = string.Join(' ', parse.Errors.Select(error => error.Message));
            throw new NodeException($"{faults} \"scoutfsd --help\" explains the options.", ExitCodes.Usage);
        }

        IsUntilEof = parse.GetValue(_untilEof);
        if (parse.GetValue(_service) && _alone.FirstOrDefault(option => parse.GetResult(option) is { Implicit: false })
            is { } single)
        {
            throw Refusal($"{single.Name} is for one volume, --service for all of the configuration. Leave one out.");
        }

        return parse;
    }

    /// <summary>The program is to keep all volumes of the configuration mounted.</summary>
    public bool IsService(ParseResult parse) => parse.GetValue(_service);

    /// <summary>The program is only to validate its command line and the configuration.</summary>
    public bool IsCheck(ParseResult parse) => parse.GetValue(_check);

    /// <summary>The file of the configuration, if it is not the machine's.</summary>
    public string? ConfigurationFile(ParseResult parse) =>
        parse.GetValue(_config) is { } file ? Path.GetFullPath(file) : null;

    /// <summary>The machine's configuration.</summary>
    /// <exception cref="NodeException">Something in it is not possible.</exception>
    public ServiceSettings ReadSettings(ParseResult parse) => SettingsFiles.Read(parse.GetValue(_config));

    /// <summary>Puts command line and configuration together.</summary>
    /// <exception cref="NodeException">Something is missing or not possible.</exception>
    public MountConfiguration Plan(ParseResult parse, ServiceSettings settings)
    {
        string? name = parse.GetValue(_volume);
        VolumeSettings? volume = null;
        if (name is not null && !settings.Volumes.TryGetValue(name, out volume))
        {
            string known = settings.Volumes.Count == 0 ? "none" : string.Join(", ", settings.Volumes.Keys);
            throw Refusal($"The configuration has no volume \"{name}\"; it has {known}.");
        }

        var lists = new List<string> { volume?.Options ?? "" };
        lists.AddRange(parse.GetValue(_options) ?? []);
        var options = NodeOptionTable.Parse(lists);
        string mountPoint = MountPointPath.Resolve(Required(_mountPoint, volume?.MountPoint));
        name ??= NodeSockets.NameOf(mountPoint);
        string metrics = parse.GetValue(_metrics) ?? volume?.MetricsAddress ?? "";
        var address = SettingsFiles.ParseMetricsAddress(metrics);
        if (metrics.Length > 0 && address is null)
        {
            throw Refusal(
                $"--metrics-address must be a loopback address with a port, as 127.0.0.1:9117, not {metrics}.");
        }

        return new MountConfiguration
        {
            Name = name,
            Meta = DevicePath(Required(_meta, options.MetaPath ?? volume?.Meta)),
            Data = DevicePath(Required(_data, volume?.Data)),
            MountPoint = mountPoint,
            Options = options,
            OptionLists = lists,
            ConfigurationFile = ConfigurationFile(parse) ?? SettingsFiles.MachineFile,
            IsTakeOver = parse.GetValue(_takeOver),
            SocketPath = parse.GetValue(_socket) is { } socket ? Path.GetFullPath(socket) : NodeSockets.PathOf(name),
            MetricsAddress = address,
            Archiver = volume?.Archiver ?? "",
            UnmountTimeout = settings.UnmountTimeout,
        };

        string Required(Option<string?> option, string? fallback)
        {
            string value = parse.GetValue(option) ?? fallback ?? "";
            return value.Length > 0
                ? value
                : throw Refusal(
                    $"{option.Name} is missing: a mount needs --meta, --data and --mount-point, or --volume.");
        }
    }

    // Absolute, since the program leaves its directory.
    private static string DevicePath(string path) => BlockDevices.FullNameOf(path);

    private static NodeException Refusal(string message) => new(message, ExitCodes.Usage);
}
