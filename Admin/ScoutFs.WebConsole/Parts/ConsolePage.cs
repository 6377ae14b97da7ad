using System;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Components;
using ScoutFs.WebConsole.Sources;

namespace ScoutFs.WebConsole.Parts;

/// <summary>A page of the console.</summary>
public abstract class ConsolePage : ComponentBase
{
    [Parameter]
    public required PageRequest Request { get; set; }

    protected VolumeView Volume => Request.Volume;

    /// <summary>Renders the page once, after it has loaded its readings.</summary>
    public override async Task SetParametersAsync(ParameterView parameters)
    {
        parameters.SetParameterProperties(this);
        await LoadAsync();
        await base.SetParametersAsync(ParameterView.Empty);
    }

    /// <summary>Reads what only this page shows.</summary>
    protected virtual Task LoadAsync() => Task.CompletedTask;

    /// <summary>How long ago something began, given in milliseconds since 1970.</summary>
    protected string Since(long milliseconds) =>
        Format.Duration(Request.Now - DateTimeOffset.FromUnixTimeMilliseconds(milliseconds));
}
