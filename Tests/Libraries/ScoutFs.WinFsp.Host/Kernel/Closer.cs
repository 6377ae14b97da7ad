using Fsp.Interop;
using static Fsp.FileSystemBase;

namespace ScoutFs.WinFsp.Host.Kernel;

/// <summary>Ends opens: Cleanup with the last handle, Close some time later.</summary>
internal sealed class Closer(SimulatedVolume volume)
{
    /// <summary>Ends an open, and that of the main file behind a stream.</summary>
    public void Close(OpenFile file)
    {
        volume.Preemptions.Closing?.Invoke(file.Node.Path);
        foreach (OpenFile each in file.WithMain())
            CleanUp(each);
        foreach (OpenFile each in file.WithMain())
        {
            if (each.Node.Mapping?.Defers(each) != true)
                Forget(each.FileNode, each.FileDesc);
        }
    }

    /// <summary>Lets the file system drop what it gave for an open.</summary>
    public void Forget(object? fileNode, object? fileDesc)
        => volume.Closings.Post(() => volume.Dispatcher.Deliver(
            GuardMode.None, files => files.Close(fileNode, fileDesc)));

    private void CleanUp(OpenFile file)
    {
        KernelNode node = file.Node;
        node.Lock.EnterExclusive();
        node.Opens = node.Opens.Remove(file);
        node.Ranges.RemoveAll(file);
        node.Oplocks.Remove(file);
        node.WaitsForDeletion |= file.DeletesOnClose && !node.IsDetached;
        bool isLast = node.Opens.Count == 0;
        bool deletes = node.WaitsForDeletion && !node.IsDetached && (isLast || file.DeletesAtOnce);
        uint flags = FlagsOf(file, isLast, deletes);
        string? name = deletes ? node.Path : null;
        int status = volume.Dispatcher.Deliver(
            deletes ? GuardMode.Exclusive : GuardMode.None,
            files => files.Cleanup(file.FileNode, file.FileDesc, name, flags));
        if (node.IsUnused || deletes)
        {
            volume.Nodes.Remove(node);
            node.IsDetached |= deletes;
        }

        node.Lock.Exit();
        if (isLast)
            node.Mapping?.Purge();
        volume.Watchers.Close(file);
        if (status != STATUS_CANCELLED)
            Report(node, flags);
    }

    /// <summary>What happened through this handle and the file system has to note.</summary>
    private static uint FlagsOf(OpenFile file, bool isLast, bool deletes)
    {
        uint flags = deletes ? CleanupDelete : 0;
        if ((file.HasWritten || file.HasChangedSecurity) && !file.HasSetAttributes)
            flags |= CleanupSetArchiveBit;
        if (!file.HasSetAccessTime)
            flags |= CleanupSetLastAccessTime;
        if (file.HasWritten && !file.HasSetWriteTime)
            flags |= CleanupSetLastWriteTime;
        if ((file.HasWritten || file.HasChangedSecurity || file.HasChangedAttributes) && !file.HasSetChangeTime)
            flags |= CleanupSetChangeTime;
        if (isLast && !deletes && file.Node.HasSizeChanged)
            flags |= CleanupSetAllocationSize;
        return flags;
    }

    private void Report(KernelNode node, uint flags)
    {
        if ((flags & CleanupDelete) != 0)
        {
            volume.Nodes.ChangeListing(node.Path);
            volume.Watchers.ReportName(node, NotifyAction.Removed);
        }
        else if ((flags & (CleanupSetArchiveBit | CleanupSetLastWriteTime)) != 0)
        {
            volume.Watchers.ReportChange(node, NotifyFilter.ChangeAttributes | NotifyFilter.ChangeLastWrite);
        }
    }
}
