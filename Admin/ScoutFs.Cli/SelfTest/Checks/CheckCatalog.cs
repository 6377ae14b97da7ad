using System;
using System.Collections.Generic;
using System.Linq;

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
            checks.AddRange(WindowsRecallChecks.All);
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
}
