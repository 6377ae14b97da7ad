using Fsp;
using Fsp.Interop;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>Asks for size and label of the volume, and changes the label.</summary>
internal sealed class VolumeQueries(SimulatedVolume volume)
{
    private readonly CachedAnswer<VolumeAnswer> _answer = new(volume.Time, volume.Host.VolumeInfoTimeout);

    private delegate int VolumeCallback(FileSystemBase files, out VolumeInfo info);

    public int Get(out VolumeInfo info)
    {
        if (!_answer.TryGet(out VolumeAnswer? known))
            return Ask((FileSystemBase files, out VolumeInfo answer) => files.GetVolumeInfo(out answer), out info);
        info = known.Info;
        return STATUS_SUCCESS;
    }

    public int SetLabel(string label)
        => label.Length == 0
            ? STATUS_INVALID_PARAMETER
            : Ask((FileSystemBase files, out VolumeInfo answer) => files.SetVolumeLabel(label, out answer), out _);

    private int Ask(VolumeCallback callback, out VolumeInfo info)
    {
        VolumeInfo answer = default;
        int status = volume.Dispatcher.Run(
            GuardMode.Shared, () => volume.Dispatcher.Call(files => callback(files, out answer)));
        info = answer;
        if (status >= 0)
            _answer.Keep(new VolumeAnswer(answer));
        return status;
    }

    private sealed record VolumeAnswer(VolumeInfo Info);
}
