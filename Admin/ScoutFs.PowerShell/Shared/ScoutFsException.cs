using System;
using System.Management.Automation;

namespace ScoutFs.PowerShell.Shared;

/// <summary>A cmdlet's operation failed.</summary>
public sealed class ScoutFsException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="id">The kind of failure: "NotFound". These names never change their meaning.</param>
    /// <param name="message">What happened, to what, and what to do.</param>
    public ScoutFsException(string id, string message)
        : base(message) => Id = id;

    /// <summary>The kind of failure.</summary>
    public string Id { get; }

    /// <summary>Converts the failure to a PowerShell error record.</summary>
    /// <param name="target">What the cmdlet worked on.</param>
    internal ErrorRecord ToRecord(object? target) => new(this, "ScoutFs." + Id, Category, target);

    private ErrorCategory Category => Id switch
    {
        "NotFound" or "DeviceNotFound" or "NoXattr" => ErrorCategory.ObjectNotFound,
        "Exists" => ErrorCategory.ResourceExists,
        "Invalid" or "OutOfRange" or "Misaligned" or "TooSmall" => ErrorCategory.InvalidArgument,
        "AccessDenied" or "NotPermitted" or "ReadOnly" => ErrorCategory.PermissionDenied,
        "DeviceBusy" or "VolumeInUse" => ErrorCategory.ResourceBusy,
        "NoSpace" or "QuotaExceeded" => ErrorCategory.QuotaExceeded,
        "NodeGone" or "NodeSilent" => ErrorCategory.ConnectionError,
        "Corrupt" => ErrorCategory.InvalidData,
        "Io" => ErrorCategory.DeviceError,
        "Cancelled" => ErrorCategory.OperationStopped,
        _ => ErrorCategory.InvalidOperation,
    };
}
