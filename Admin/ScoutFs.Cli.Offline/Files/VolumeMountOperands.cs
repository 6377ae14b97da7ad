using System.CommandLine;
using ScoutFs.Cli.Shared;

namespace ScoutFs.Cli.Offline.Files;

/// <summary>META, DATA and --take-over, shared by the commands that mount a volume in-process.</summary>
internal sealed class VolumeMountOperands
{
    /// <summary>Help text shared by these commands.</summary>
    public const string MountNote =
        "The command mounts the volume in this process. After a failure or an interrupt, it unmounts cleanly or "
        + "reports that it could not. It recovers a crashed volume if this host can prove that every holder is dead. "
        + "If the volume is otherwise in use or was not cleanly unmounted, the command fails, and names the holder "
        + "if it can. Use --take-over only if that holder is down; it recovers what the holder had committed.";

    private readonly Argument<string> _meta = CliArguments.Meta();
    private readonly Argument<string> _data = CliArguments.Data();
    private readonly Option<bool> _takeOver = new("--take-over")
    {
        Description = "Confirm that every holder of the volume is down and will stay down, and recover the volume. "
            + "Clear any SCSI reservations first.",
    };

    /// <summary>Adds the operands to a command.</summary>
    public VolumeMountOperands(Command command)
    {
        command.Add(_meta);
        command.Add(_data);
        command.Add(_takeOver);
    }

    /// <summary>Returns the parsed values.</summary>
    public Values Read(ParseResult parse) => new(
        parse.GetRequiredValue(_meta), parse.GetRequiredValue(_data), parse.GetValue(_takeOver));

    /// <summary>A volume, and whether its holder is known to be dead.</summary>
    internal readonly record struct Values(string Meta, string Data, bool IsTakeOver);
}
