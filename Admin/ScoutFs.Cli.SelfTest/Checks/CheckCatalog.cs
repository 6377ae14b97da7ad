using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.Versioning;
using ScoutFs.Cli.SelfTest.Harness;

namespace ScoutFs.Cli.SelfTest.Checks;

/// <summary>All checks of this OS, in the order in which they run.</summary>
internal static class CheckCatalog
{
    public static List<Check> All()
    {
        List<Check> checks = [.. DataChecks.All, .. NamespaceChecks.All, .. TimeChecks.All, .. ConcurrencyChecks.All];
        if (OperatingSystem.IsWindows())
        {
            checks.AddRange(WindowsFileChecks.All);
            checks.AddRange(WindowsSharingChecks.All);
            checks.AddRange(WindowsStreamChecks.All);
            checks.AddRange(WindowsLinkChecks.All);
            checks.AddRange(WindowsSecurityChecks.All);
            checks.AddRange(OnDriveAndShare());
            checks.AddRange(WindowsClusterChecks.All);
        }
        else
        {
            checks.AddRange(LinuxChecks.All);
        }

        checks.AddRange(CoherenceChecks.All());
        checks.AddRange(SpeedChecks.All);

        // Groups that have checks in several classes stay together.
        var groups = checks.ConvertAll(check => check.Group);
        return [.. checks.OrderBy(check => groups.IndexOf(check.Group))];
    }

    // In these checks the second root is the application's way to the first mount: the drive itself, or a share.
    [SupportedOSPlatform("windows")]
    private static IEnumerable<Check> OnDriveAndShare()
    {
        Check[] forAnyClient =
        [
            .. WindowsRecallChecks.ForAnyClient, .. WindowsReaderChecks.ForAnyClient, .. WindowsWaitChecks.ForAnyClient,
            .. WindowsPolicyChecks.ForAnyClient, .. WindowsSecurityChecks.ForAnyClient,
        ];
        Check[] local = [.. WindowsRecallChecks.Local, .. WindowsReaderChecks.Local, .. WindowsPolicyChecks.Local];
        foreach (var check in forAnyClient.Concat(local))
            yield return check with { Run = test => check.Run(test with { SecondRoot = test.Root }) };
        foreach (var check in forAnyClient)
            yield return new("smb" + check.Name[check.Group.Length..], test => LoopbackShare.Run(test, check.Run));
    }
}
