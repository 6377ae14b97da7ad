using Microsoft.PowerShell;
using NUnit.Framework;

namespace ScoutFs.PowerShell.Tests;

/// <summary>The module under execution policies, which PowerShell enforces only on Windows.</summary>
[Platform("Win")]
internal sealed class ExecutionPolicyTests
{
    // The policy is stored in the environment of the process, where other tests would find it.
    [OneTimeTearDown]
    public void Restore() => new Shell().Dispose();

    [TestCase(ExecutionPolicy.Restricted, 0)]
    [TestCase(ExecutionPolicy.Bypass, 1)]
    public void Import_UnderAnyPolicy_ProvidesTheCmdlets(ExecutionPolicy policy, int views)
    {
        using var shell = new Shell(policy);
        Assert.That(shell.Run("Get-Command Get-ScoutFsVolume"), Has.Count.EqualTo(1));
        Assert.That(
            shell.Run("Get-FormatData ScoutFs.PowerShell.Volumes.MountedVolume -ErrorAction Ignore"),
            Has.Count.EqualTo(views));
    }
}
