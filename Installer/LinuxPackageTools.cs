using System.Collections.Generic;
using System.IO;
using System.Linq;
using ScoutFs.Installer.Tools;

namespace ScoutFs.Installer;

/// <summary>Builds with wixl and msibuild from msitools, and signs with osslsigncode.</summary>
internal sealed class LinuxPackageTools : IPackageTools
{
    private const string Remedy = "\"apt-get install wixl msitools\" installs it on Debian and Ubuntu.";

    // WiX creates this table, and wixl does not.
    private const string CreateValidation =
        "CREATE TABLE `_Validation` (`Table` CHAR(32) NOT NULL, `Column` CHAR(32) NOT NULL, "
        + "`Nullable` CHAR(4) NOT NULL, `MinValue` LONG, `MaxValue` LONG, `KeyTable` CHAR(255), `KeyColumn` SHORT, "
        + "`Category` CHAR(32), `Set` CHAR(255), `Description` CHAR(255) PRIMARY KEY `Table`, `Column`)";

    // Tables.sql creates these. Newer versions of wixl create them too, empty and with other column types: ActionText
    // since 0.102, and Environment since 0.104.
    private static readonly string[] OwnTables = ["ActionText", "Environment"];

    /// <inheritdoc/>
    public void Compile(string folder, IReadOnlyList<string> sources, string version, string package)
    {
        string[] options = ["--arch", "x64", "--define", $"Version={version}", "--output", package];
        Tool.Run(folder, Remedy, "wixl", [.. options, .. sources]);
        string[] tables = Tool.Read(folder, "msiinfo", ["tables", package], Remedy).Split('\n');
        Execute(package, [CreateValidation, .. OwnTables.Intersect(tables).Select(table => $"DROP TABLE `{table}`")]);
    }

    /// <inheritdoc/>
    public void Execute(string package, IReadOnlyList<string> statements)
        => Tool.Run(".", Remedy, "msibuild", [package, "-q", .. statements]);

    /// <inheritdoc/>
    public void Sign(SigningSettings settings, IReadOnlyList<string> paths)
    {
        string[] password = settings.PasswordFile is { } file ? ["-readpass", file] : [];
        string[] timestamp = settings.TimestampUrl is { } url ? ["-ts", url] : [];
        string[] options = ["sign", "-h", "sha256", "-pkcs12", settings.Certificate, .. password, .. timestamp];
        foreach (string path in paths)
        {
            string signed = path + ".signed";
            try
            {
                Tool.Run(
                    ".", "Signing needs version 2.8 or later.", "osslsigncode",
                    [.. options, "-in", path, "-out", signed]);
                File.Move(signed, path, overwrite: true);
            }
            finally
            {
                File.Delete(signed);
            }
        }
    }
}
