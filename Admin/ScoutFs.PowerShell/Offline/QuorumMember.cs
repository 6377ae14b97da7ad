using System;

namespace ScoutFs.PowerShell.Offline;

/// <summary>A quorum slot of a volume: a node that votes and can become leader.</summary>
/// <param name="metaDevice">Metadata device of the volume.</param>
/// <param name="number">Number of the slot.</param>
/// <param name="address">Address of the node.</param>
/// <param name="port">Its port.</param>
public sealed class QuorumMember(string metaDevice, int number, string address, int port)
{
    /// <summary>Metadata device of the volume.</summary>
    public string MetaDevice { get; } = metaDevice;

    /// <summary>Number of the slot.</summary>
    public int Number { get; } = number;

    /// <summary>Address of the node.</summary>
    public string Address { get; } = address;

    /// <summary>Its port.</summary>
    public int Port { get; } = port;

    /// <summary>The form that other cmdlets accept: "0,10.0.0.1,5000".</summary>
    public override string ToString() => FormattableString.Invariant($"{Number},{Address},{Port}");
}
