using System;
using System.CommandLine;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cli.Shared;
using ScoutFs.Platform.Text;
using ScoutFs.Volume.Format;
using ScoutFs.Volume.Inodes;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Cli.Offline.Files;

/// <summary><c>volume setxattr</c>: sets and removes extended attributes.</summary>
internal static class VolumeSetxattrCommand
{
    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var command = new CliCommand("setxattr", "Sets an extended attribute, or removes it with -x.")
        {
            Examples =
            {
                new("volume setxattr meta.img data.img /letter user.color blue", "Set a text value"),
                new("volume setxattr meta.img data.img /letter user.key 0x00ff", "Set a binary value"),
                new("volume setxattr meta.img data.img /letter scoutfs.hide.srch.backup 1", "Set a searchable one"),
                new("volume setxattr -x meta.img data.img /letter user.color", "Remove an attribute"),
            },
            Notes =
            {
                "VALUE is UTF-8 text, hexadecimal after 0x, or base64 after 0s, as in setfattr(1). NAME must begin "
                + "with user., trusted., security. or scoutfs. The scoutfs. tags (hide, srch, totl, indx) work as on "
                + "a mounted volume. A symbolic link as the last component of PATH is not followed.",
                VolumeMountOperands.MountNote,
            },
        };
        var operands = new VolumeMountOperands(command);
        var path = new Argument<string>("PATH") { Description = "The file, directory or link." };
        var name = new Argument<string>("NAME") { Description = "Name of the attribute, with its prefix." };
        var value = new Argument<string?>("VALUE")
        {
            Description = "The value. Omit it with -x. [default: empty]",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var isRemoval = new Option<bool>("--remove", "-x") { Description = "Remove the attribute." };
        command.Add(path);
        command.Add(name);
        command.Add(value);
        command.Add(isRemoval);
        command.Validators.Add(result =>
        {
            string? given = result.GetValue(value);
            if (result.GetValue(isRemoval) && given is not null)
                result.AddError("-x takes no VALUE");
            else if (given is not null && TryDecode(given) is null)
                result.AddError($"'{given}' is not a valid value: 0x takes pairs of hex digits, 0s takes base64");
        });
        command.OnRun((parse, console, cancellationToken) =>
        {
            byte[]? bytes = parse.GetValue(isRemoval) ? null : TryDecode(parse.GetValue(value) ?? string.Empty);
            return VolumeMount.RunAsync(
                console,
                operands.Read(parse),
                mount => SetAsync(
                    mount, parse.GetRequiredValue(path), parse.GetRequiredValue(name), bytes, cancellationToken),
                cancellationToken);
        });
        return command;
    }

    private static byte[]? TryDecode(string text)
    {
        try
        {
            if (text.StartsWith("0x", StringComparison.OrdinalIgnoreCase))
                return Convert.FromHexString(text.AsSpan(2));
            if (text.StartsWith("0s", StringComparison.OrdinalIgnoreCase))
                return Convert.FromBase64String(text[2..]);
            return NameText.TryEncode(text, out byte[] bytes) ? bytes : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static async Task<int> SetAsync(
        VolumeMount mount, string path, string name, byte[]? value, CancellationToken cancellationToken)
    {
        var found = await mount.FindAsync(path, followsLast: false, cancellationToken);
        string shown = NameText.Printable(found.Path);
        if (name.StartsWith("system.", StringComparison.Ordinal))
        {
            throw new VolumeException(
                FsError.Unsupported,
                $"{name} of {shown} is an access control list, which must stay consistent with the mode. Set it with "
                + "setfacl on a mounted volume, or import a file that has it.");
        }

        byte[] bytes = EntryLocation.Encode(name);
        var error = found.Ino == FormatConstants.RootIno && SettingNames.All.Contains(name)
            ? await mount.ChangeSettingsAsync([new SettingChange(name, value)], cancellationToken)
            : await mount.Fs.SetXattrAsync(found.Ino, bytes, value, XattrMode.Any, cancellationToken);
        string verb = $"{(value is null ? "remove" : "set")} {name} of {shown}";
        ThrowIfNamed(error);
        mount.Require(error, verb);
        return 0;

        void ThrowIfNamed(FsError outcome)
        {
            string? reason = outcome switch
            {
                FsError.NoXattr => "it has no such attribute",
                FsError.NotPermitted when StoredSettings.Includes(found.Ino, bytes) =>
                    "it is the backup of a volume setting. Set or remove that setting, which changes both",
                FsError.Unsupported => "names must begin with user., trusted., security. or scoutfs.; the tag indx "
                    + "needs format version 2",
                FsError.Invalid => "the name's tags are invalid, or the value is invalid for these tags",
                FsError.BufferTooSmall => "names are limited to 255 bytes",
                FsError.FileTooLarge => "values are limited to 65535 bytes",
                _ => null,
            };
            if (reason is not null)
                throw new VolumeException(outcome, $"Cannot {verb}: {reason}.");
        }
    }
}
