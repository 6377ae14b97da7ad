using System;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Volume.Format;
using ScoutFs.WinFsp.Host.Calls;
using ScoutFs.WinFsp.Host.Kernel;
using ScoutFs.WinFsp.Host.Security;

namespace ScoutFs.Testing.Windows.Model;

/// <content>Streams, mappings, late closes, relative opens, and the calls of a Linux node.</content>
internal sealed partial class NodeComparison
{
    private byte _stores;

    /// <summary>Makes the handles of a node follow a renamed inode. The seed decides when, not a timer.</summary>
    public Func<int, ulong, ValueTask> Follow { get; init; } = static (_, _) => default;

    private bool HasPendingDelete => _handles.Exists(static handle => handle.DeletesOnClose)
        || _handles.Exists(handle => IsPending(single, handle.One));

    private static byte[] ReadView(NtView view) =>
        view.Read(0, (int)view.Length, out byte[] data) == 0 ? data : [];

    private void StepFurther()
    {
        var handle = _handles.Count == 0 ? null : Pick(_handles);
        switch (Below(10))
        {
            case 0 when Below(4) == 0:
                TrimMemory();
                break;
            case 1 when !HasPendingDelete:
                UseStream(Below(nodes.Count), PickPath(false));
                break;
            case 2 or 3 when !HasPendingDelete && _handles.TrueForAll(static other => other.SharesAll):
                RenameOnLinux(Below(2) == 0);
                break;
            case 4 when handle is not null:
                _ = Wait(FollowAsync(handle));
                WaitForEvictions(handle.Node);
                break;
            case > 4 when handle is { IsDirectory: true, IsDetached: false } && _handles.Count <= MaxHandles:
                _ = Open(
                    handle.Node, Pick(FileNames), Pick(Accesses), ShareAll, Pick(Dispositions), 0, root: handle);
                break;
            case 5 when handle is { IsDirectory: false, IsDetached: false, IsDeleted: false } && !HasPendingDelete:
                UseStream(handle.Node, DriverPathOf(handle), root: handle);
                break;
            case > 6 when handle is { IsDirectory: false, IsDetached: false } && !HasPendingDelete:
                Map(handle, closes: Below(3) == 0);
                break;
        }
    }

    private async ValueTask<bool> FollowAsync(Handle handle)
    {
        _calls.Enqueue($"follow #{handle.Number}");
        await Follow(handle.Node, _ids[handle.Id]);
        return true;
    }

    private void TrimMemory()
    {
        foreach (var drive in nodes.Append(single))
            drive.Kernel.TrimMemory();
        Compare("trim", "", default, default);
    }

    private void UseStream(int node, string path, Handle? root = null)
    {
        var parameters = new CreateParameters
        {
            Access = Write,
            Disposition = Below(2) == 0 ? Disposition.Open : Disposition.OpenIf,
        };
        bool hasStaleRoot = root is not null && IsStale(root);
        var actual = OnCluster(node, Exchange, ListStale(node, path).Count);
        if (root is not null)
            Count($"relative stream{(hasStaleRoot ? " of a renamed file" : "")} {actual.Status:x8}");

        // Such an open may fail, but must not reach another file.
        if (hasStaleRoot && !actual.IsSuccess)
            return;
        Compare("stream", $"{node} {path} #{root?.Number} {parameters.Disposition}", Exchange(single.Kernel), actual);

        IoResult Exchange(NtCalls kernel)
        {
            var result = kernel.Create(
                root is null ? $"{Drive}{path}:s" : ":s",
                parameters with { Root = kernel == single.Kernel ? root?.One : root?.Other },
                out var file);
            if (file is null)
                return result;
            byte[] old = new byte[sizeof(int)];
            _ = kernel.Read(file, 0, old);
            result = kernel.Write(file, 0, BitConverter.GetBytes(CallCount));
            _ = kernel.Close(file);
            return new IoResult(result.Status, BitConverter.ToInt32(old));
        }
    }

    // A new view must soon show the current data, and a store into it must be kept. Its section stays behind.
    private void Map(Handle handle, bool closes)
    {
        _ = single.Kernel.Map(handle.One, out var mapped);
        using var one = mapped!;
        if (one.Length == 0)
            return;
        byte[] expected = ReadView(one);
        _calls.Enqueue($"map {handle.Node} #{handle.Number} {DriverPathOf(handle)}");
        clock.Until(() =>
        {
            mapped = null;
            _ = nodes[handle.Node].Kernel.Map(handle.Other, out var view);
            if (ReadView(view!).SequenceEqual(expected))
                mapped = view;
            else
                view!.Dispose();
            return mapped is not null;
        });
        using var other = mapped!;
        if (closes)
            CloseWithPeers(handle);
        Count(closes ? "map and close" : "map");
        if ((handle.One.GrantedAccess & Rights.WriteContents) == 0)
            return;

        // A store that restores an earlier value would look like a stale page.
        long offset = (4 * Below((int)one.Length / 4)) + 3;
        byte[] value = [++_stores];
        Compare("store", $"{offset}", Store(one), clock.Promptly(() => Store(other)));

        IoResult Store(NtView view) => new(view.Write(offset, value) | view.Flush());
    }

    // The single node shows what a POSIX rename does.
    private void RenameOnLinux(bool isDirectory)
    {
        var (from, to) = (PickPath(isDirectory), PickPath(isDirectory));
        if (AreEqual(from, to) || single.Kernel.Create(Drive + from, new() { Access = Rights.Delete }, out var file)
            is { IsSuccess: false })
        {
            return;
        }

        from = PathOf(single, file!);
        if (single.Kernel.Create(Drive + to, new(), out var replaced).IsSuccess)
        {
            to = PathOf(single, replaced!);
            _ = single.Kernel.Close(replaced!);
        }

        bool isRenamed = single.Kernel.Rename(file!, Drive + to, Replace | Posix).IsSuccess;
        _ = single.Kernel.Close(file!);
        if (!isRenamed)
            return;
        var (source, target) = (FindOnLinux(from), FindOnLinux(to));
        var error = Wait(linux.RenameAsync(
            source.Directory, source.Name, target.Directory, target.Name, false, CancellationToken.None));
        Compare(isDirectory ? "Linux rename directory" : "Linux rename", $"{from} {to}", default, new((int)error));
        NoteDeletions();
    }

    private (ulong Directory, byte[] Name) FindOnLinux(string path)
    {
        byte[][] names = [.. path[1..].Split('\\').Select(Encoding.UTF8.GetBytes)];
        ulong directory = FormatConstants.RootIno;
        foreach (byte[] name in names[..^1])
            (_, directory, _) = Wait(linux.LookupAsync(directory, name, CancellationToken.None));
        return (directory, names[^1]);
    }
}
