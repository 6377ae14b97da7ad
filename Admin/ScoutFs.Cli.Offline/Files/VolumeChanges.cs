using System;
using System.CommandLine;
using System.Security.Principal;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Driver.WinFsp.Security;
using ScoutFs.Platform.Linux;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Offline.Mkfs;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline.Files;

/// <summary>Shared code for commands that modify a list of paths in a volume.</summary>
internal static class VolumeChanges
{
    /// <summary>PATH..., one or more.</summary>
    public static Argument<string[]> PathsArgument(string description)
    {
        var paths = new Argument<string[]>("PATH")
        {
            Description = description,
            Arity = ArgumentArity.OneOrMore,
        };
        paths.Validators.Add(result =>
        {
            foreach (var token in result.Tokens)
            {
                if (token.Value.Length == 0)
                    result.AddError(CliArguments.EmptyMessage("PATH"));
            }
        });
        return paths;
    }

    /// <summary>--mode with permissions in octal.</summary>
    public static Option<uint?> ModeOption(string description) => new("--mode", "-m")
    {
        HelpName = "MODE",
        Description = description,
        CustomParser = result =>
        {
            string text = result.Tokens[0].Value;
            uint mode = 0;
            foreach (char digit in text)
            {
                if (digit is < '0' or > '7' || text.Length > 5)
                    mode = uint.MaxValue;
                else if (mode != uint.MaxValue)
                    mode = (mode * 8) + (uint)(digit - '0');
            }

            if (text.Length == 0 || mode > FileMode.PermissionMask)
                result.AddError($"'{text}' is not a valid mode: use octal 0 to 7777, for example 0750");
            return mode;
        },
    };

    /// <summary>The current user and time, for new inodes.</summary>
    public static Creator CreatorOf(VolumeMount mount) => new(User().Uid, User().Gid, mount.Fs.Now);

    /// <summary>Makes the current user the owner of a new volume's root, so that the user can write to it.</summary>
    public static FormatRequest ForUser(FormatRequest request)
    {
        if (!OperatingSystem.IsWindows())
            return request with { RootOwner = User() };

        using var user = WindowsIdentity.GetCurrent();
        return DataVolumeAcl.ApplyTo(request, Environment.IsPrivilegedProcess ? null : user.User?.Value);
    }

    private static (uint Uid, uint Gid) User() =>
        OperatingSystem.IsWindows() ? default : (Libc.EffectiveUser(), Libc.EffectiveGroup());

    /// <summary>Mounts the volume and changes each path. A failure is reported and does not stop the others.</summary>
    /// <returns>Exit code.</returns>
    public static Task<int> RunAsync(
        CliConsole console,
        VolumeMountOperands.Values operands,
        string[] paths,
        Func<VolumeMount, byte[], Task> change,
        CancellationToken cancellationToken) => VolumeMount.RunAsync(
        console,
        operands,
        async mount =>
        {
            VolumeException? only = null;
            foreach (string path in paths)
            {
                cancellationToken.ThrowIfCancellationRequested();
                try
                {
                    await change(mount, EntryLocation.Encode(path));
                }
                catch (VolumeException failure) when (failure.Error is not (FsError.Isolated or FsError.NoSpace))
                {
                    // Throw the last failure, so that it is reported with its errno like that of a single path.
                    if (only is not null)
                        console.Note(only.Message);
                    only = failure;
                }
            }

            return only is null ? 0 : throw only;
        },
        cancellationToken);
}
