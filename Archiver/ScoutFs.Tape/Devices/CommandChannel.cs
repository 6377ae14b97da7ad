using System;
using System.Runtime.CompilerServices;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Tape.Devices;

/// <summary>Sends commands to a device. Transport failures and deferred errors always throw.</summary>
internal sealed class CommandChannel(IScsiDevice device)
{
    /// <summary>For commands that move nothing. A drive may still finish its error recovery first.</summary>
    public static readonly TimeSpan QueryTimeout = TimeSpan.FromMinutes(5);

    private const int MaxAttentions = 32;
    private const int LunsChanged = 0x3f0e;

    /// <summary>Set by a unit attention, a wait or a transport failure, until the caller clears it.</summary>
    public bool HasChanged { get; set; }

    /// <summary>Decodes a padded ASCII field. Returns "" if it contains anything else.</summary>
    public static string ReadText(ReadOnlySpan<byte> field)
    {
        field = field.Trim(" \0"u8);
        return field.ContainsAnyExceptInRange((byte)' ', (byte)'~') ? "" : Encoding.ASCII.GetString(field);
    }

    /// <summary>The data of a mode page in a response to MODE SENSE(6); empty if the page is missing.</summary>
    public static byte[] FindModePage(byte[] mode, byte code)
    {
        int end = mode.Length < 4 ? 0 : Math.Min(mode.Length, mode[0] + 1);
        int at = end == 0 ? 0 : 4 + mode[3];
        return at + 2 <= end && (mode[at] & 0x3f) == code ? mode[(at + 2)..end] : [];
    }

    /// <summary>Has a command executed at most once.</summary>
    /// <remarks>A target declines one command to each of its devices when another device has come or gone. That moves
    /// no tape, and a reset has a unit attention of its own.</remarks>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Response> SendAsync(
        string name, byte[] cdb, TimeSpan timeout, ReadOnlyMemory<byte> dataOut = default,
        Memory<byte> dataIn = default)
    {
        Response response;
        try
        {
            response = new Response(name, await device.ExecuteAsync(cdb, dataOut, dataIn, timeout));
            if (response is { Key: SenseKey.UnitAttention, Code: LunsChanged })
                response = new Response(name, await device.ExecuteAsync(cdb, dataOut, dataIn, timeout));
        }
        catch (TapeException error)
        {
            HasChanged = true;
            throw new TapeException(error.Fault, $"{device.Name}: {name} failed. {error.Message}", error)
            {
                IsOfPath = true,
            };
        }

        HasChanged |= response.Key == SenseKey.UnitAttention;
        return response.IsDeferred ? throw response.ToException(device.Name) : response;
    }

    /// <summary>Repeats a command while the device declines it with a unit attention, or is busy.</summary>
    /// <remarks>Never use it for a command that depends on the position of the tape.</remarks>
    public async Task<Response> RepeatAsync(
        Func<ValueTask<Response>> send, TimeProvider time, TimeSpan maxWait, CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        for (int attentions = 0; ;)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var response = await send();
            if (response.Key == SenseKey.UnitAttention && ++attentions < MaxAttentions)
                continue;
            if (!response.IsBusy || time.GetElapsedTime(start) >= maxWait)
                return response;
            await PauseAsync(time, cancellationToken);
        }
    }

    /// <summary>Waits for one poll interval.</summary>
    public Task PauseAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        HasChanged = true;
        return Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
    }

    /// <summary>Sends a query once, and returns its data; empty if the device does not support it.</summary>
    public async Task<byte[]> QueryAsync(string name, byte[] cdb, int maxBytes)
    {
        byte[] buffer = new byte[maxBytes];
        var response = await SendAsync(name, cdb, QueryTimeout, dataIn: buffer);
        return response.IsUnsupported ? [] : Received(response, buffer);
    }

    /// <summary>The part of the buffer that a successful command has filled.</summary>
    public byte[] Received(Response response, byte[] buffer)
    {
        Require(response);
        return buffer[..Math.Clamp(response.Result.TransferredBytes, 0, buffer.Length)];
    }

    /// <summary>Throws unless the command has succeeded.</summary>
    public void Require(Response response)
    {
        if (!response.IsGood)
            throw response.ToException(device.Name);
    }

    /// <summary>The exception for a response that cannot be understood.</summary>
    public TapeException Malformed(string command) => new(
        TapeFault.Device,
        $"{device.Name}: the response to {command} is missing or malformed. Check the firmware and the adapter.");
}
