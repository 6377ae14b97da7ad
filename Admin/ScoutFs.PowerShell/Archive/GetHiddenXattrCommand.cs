using System;
using System.Management.Automation;
using System.Text;
using ScoutFs.PowerShell.Shared;

namespace ScoutFs.PowerShell.Archive;

/// <summary>Get-ScoutFsHiddenXattr.</summary>
[Cmdlet(VerbsCommon.Get, "ScoutFsHiddenXattr", DefaultParameterSetName = ByLiteralPath)]
[OutputType(typeof(HiddenXattr))]
[SameAs("list-hidden-xattrs")]
[Example(@"Get-ScoutFsHiddenXattr S:\film.mov", "List the attributes that archive agents have set")]
public sealed class GetHiddenXattrCommand : FileCmdlet
{
    /// <inheritdoc/>
    protected override void Run(FileTarget file)
    {
        foreach (var piece in CallFor("ListHiddenXattrs", file))
        {
            foreach (var name in piece["answer"]["names"].Items)
            {
                string text = Encoding.UTF8.GetString(Convert.FromBase64String(name.Text));
                WriteObject(new HiddenXattr(text, file.FullName, piece["ino"].Number));
            }
        }
    }
}
