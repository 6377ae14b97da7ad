using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Threading;
using Fsp;
using Fsp.Interop;
using ScoutFs.Testing.Windows.Recordings;
using ScoutFs.WinFsp.Host;
using ScoutFs.WinFsp.Host.Threads;

namespace ScoutFs.WinFsp.Sample;

/// <summary>
/// The simple file system that WinFsp was recorded with: files in memory, and one line for each callback. What it does
/// is given by the recordings' own description.
/// </summary>
internal sealed partial class SampleFileSystem(SampleTree tree, Transcript transcript, bool removesGuard)
    : FileSystemBase
{
    private const uint ArchiveAttribute = 0x20;
    private const uint ReparseAttribute = 0x400;
    private const ulong ChangeTime = (ulong)RecordedText.T1;
    private const ulong LargestFile = 1 << 30;

    /// <summary>The call of the scenario that runs on this thread.</summary>
    [ThreadStatic]
    private static int _callNumber;

    private readonly Lock _lock = new();
    private int _lastHandle;

    public FileSystemHost? Host { get; set; }

    public CallActivity? Activity { get; set; }

    /// <summary>Called in each Open.</summary>
    public Action? Opening { get; set; }

    /// <summary>False while what happens is none of the scenario.</summary>
    public bool IsTraced { get; set; }

    public List<Deviation> Deviations { get; } = [];

    /// <summary>Requests that still wait for their answer.</summary>
    public List<LateAnswer> LateAnswers { get; } = [];

    public static void SetCallNumber(int number) => _callNumber = number;

    public override int ExceptionHandler(Exception ex)
        => Begin("ExceptionHandler", null, $"type={ex.GetType().Name}").End(STATUS_UNEXPECTED_IO_ERROR);

    public override int Init(object Host)
    {
        Step step = Begin("Init", null);
        return step.IsRefused(out int status) ? status : step.End(STATUS_SUCCESS);
    }

    public override int Mounted(object Host)
    {
        if (removesGuard)
            SimulatedHost.RemoveGuard((FileSystemHost)Host);
        Step step = Begin("Mounted", null);
        return step.IsRefused(out int status) ? status : step.End(STATUS_SUCCESS);
    }

    public override void Unmounted(object Host) => Begin("Unmounted", null).End(STATUS_SUCCESS);

    public override void DispatcherStopped(bool Normally)
        => Begin("DispatcherStopped", null, $"normally={RecordedText.Flag(Normally)}").End(STATUS_SUCCESS);

    public override int GetVolumeInfo(out VolumeInfo VolumeInfo)
    {
        VolumeInfo = default;
        Step step = Begin("GetVolumeInfo", null);
        if (step.IsRefused(out int status))
            return status;
        VolumeInfo = DescribeVolume();
        return step.End(STATUS_SUCCESS, $"label={RecordedText.Text(tree.Label)}");
    }

    public override int SetVolumeLabel(string VolumeLabel, out VolumeInfo VolumeInfo)
    {
        VolumeInfo = default;
        Step step = Begin("SetVolumeLabel", null, $"label={RecordedText.Text(VolumeLabel)}");
        if (step.IsRefused(out int status))
            return status;
        tree.Label = VolumeLabel;
        VolumeInfo = DescribeVolume();
        return step.End(STATUS_SUCCESS);
    }

    public override int Control(
        object? FileNode, object? FileDesc, uint ControlCode, IntPtr InputBuffer, uint InputBufferLength,
        IntPtr OutputBuffer, uint OutputBufferLength, out uint BytesTransferred)
    {
        BytesTransferred = 0;
        Step step = Begin(
            "Control", FileDesc,
            $"code={RecordedText.Hex(ControlCode)} in={InputBufferLength} out={OutputBufferLength}");
        if (step.IsRefused(out int status))
            return status;
        byte[] data = Copy(InputBuffer, Math.Min(InputBufferLength, OutputBufferLength));
        Array.Reverse(data);
        Marshal.Copy(data, 0, OutputBuffer, data.Length);
        BytesTransferred = (uint)data.Length;
        return step.End(STATUS_SUCCESS, $"bytes={data.Length}");
    }

    private static string NameOf(object? handle) => handle is Handle open ? $"d{open.Number}" : "null";

    private static string Describe(in FileInfo info)
        => $"attributes={RecordedText.Hex(info.FileAttributes)} size={info.FileSize}" +
            (info.AllocationSize == SampleFile.Round(info.FileSize) ? "" : $" allocation={info.AllocationSize}");

    private static byte[] Copy(IntPtr buffer, uint length)
    {
        byte[] data = new byte[length];
        if (length > 0)
            Marshal.Copy(buffer, data, 0, data.Length);
        return data;
    }

    private VolumeInfo DescribeVolume()
    {
        var info = new VolumeInfo { TotalSize = 1 << 30, FreeSize = 1 << 29 };
        info.SetVolumeLabel(tree.Label);
        return info;
    }

    /// <summary>Begins a callback for an open file.</summary>
    private Step Begin(string callback, object? handle, string arguments)
        => Begin(callback, (handle as Handle)?.File.Path, $"file={NameOf(handle)} {arguments}".TrimEnd());

    /// <summary>Begins a callback: waits or throws where the scenario wants that.</summary>
    private Step Begin(string callback, string? name, string arguments = "")
    {
        string call = arguments.Length == 0 ? callback : callback + " " + arguments;
        Deviation? deviation = TakeDeviation(callback, name);
        if (deviation is { IsHeld: true })
        {
            Write($". {call} = ENTERED");
            deviation.Hold(Activity!);
        }

        if (deviation is { Throws: true })
        {
            Write($". {call} = THROWS");
            throw new InvalidOperationException("The scenario wants it so.");
        }

        return new Step(IsTraced ? transcript : new Transcript(), call, deviation);
    }

    private void Write(string line)
    {
        if (IsTraced)
            transcript.Add(line);
    }

    private Deviation? TakeDeviation(string callback, string? name)
    {
        lock (Deviations)
        {
            foreach (Deviation deviation in Deviations)
            {
                if (!deviation.Concerns(callback, name))
                    continue;
                if (deviation.Skip-- > 0)
                    continue;
                deviation.Times--;
                return deviation;
            }

            return null;
        }
    }

    /// <summary>True when the answer is to come later.</summary>
    private bool AnswersLater(Step step, string callback, Handle handle, IntPtr buffer, ulong offset)
    {
        if (step.Deviation is not { AnswersLater: true })
            return false;
        lock (LateAnswers)
        {
            LateAnswers.Add(new LateAnswer(
                callback, _callNumber, Host!.GetOperationRequestHint(), handle.File, buffer, offset));
        }

        step.End(STATUS_PENDING);
        return true;
    }
}
