using System.IO;
using System.Management.Automation;

namespace ScoutFs.PowerShell.Shared;

/// <summary>Loads the module's table and list views if the execution policy allows it.</summary>
/// <remarks>The manifest cannot name the format file: under the policies Restricted and AllSigned the whole import
/// would then fail. Without the views the cmdlets work, and PowerShell formats their objects in its default way.
/// </remarks>
public sealed class ModuleViews : IModuleAssemblyInitializer
{
    /// <inheritdoc/>
    public void OnImport()
    {
        string folder = Path.GetDirectoryName(typeof(ModuleViews).Assembly.Location)!;
        using var shell = System.Management.Automation.PowerShell.Create(RunspaceMode.CurrentRunspace);
        try
        {
            _ = shell.AddCommand("Update-FormatData")
                .AddParameter("AppendPath", Path.Combine(folder, "ScoutFs.format.ps1xml"))
                .Invoke();
        }
        catch (RuntimeException)
        {
            // The execution policy blocks the file.
        }
    }
}
