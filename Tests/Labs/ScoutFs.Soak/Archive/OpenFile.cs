using System.IO;

namespace ScoutFs.Soak.Archive;

/// <summary>A file that a thread keeps open in several ways, as long as it has its name.</summary>
internal sealed class OpenFile(Caller caller, Worker worker, string directory, FileModel model, bool isWritable)
{
    private int _generation;
    private int _plain = -1;
    private int _direct = -1;
    private int _atEnd = -1;
    private nint _mapping;

    private string FullName => Path.Combine(directory, model.Name);

    /// <summary>Opens the file anew if another one has got its name meanwhile.</summary>
    /// <remarks>Called after what must be in it was looked up, since that may be about the other one.</remarks>
    public void Refresh()
    {
        if (_generation == model.Generation)
            return;
        Close();
        _generation = model.Generation;
    }

    public int Plain() => Open(ref _plain, 0);

    public int Direct() => Open(ref _direct, Libc.Direct);

    public int AtEnd() => Open(ref _atEnd, Libc.AtEnd);

    public nint Mapping()
    {
        if (_mapping == 0)
        {
            int plain = Plain();
            var outcome = caller.Map(plain, model.Index, model.CapacityBytes, isWritable, out nint mapping);
            worker.Require(model, Act.Map, outcome);
            _mapping = mapping;
        }

        if (!worker.Abilities.Has(Act.MapUnasked))
            worker.Require(model, Act.Stat, caller.Stat(Plain(), model.Index, out _, out _));
        return _mapping;
    }

    /// <summary>It is mapped.</summary>
    public bool HasMapping => _mapping != 0;

    /// <summary>Closes all descriptors, and sometimes leaves the mapping alone, which needs none.</summary>
    public void Close(bool withMapping = true)
    {
        if (withMapping && _mapping != 0)
        {
            nint mapping = _mapping;
            _mapping = 0;
            worker.Require(model, Act.Unmap, caller.Unmap(mapping, model.Index, model.CapacityBytes));
        }

        Close(ref _plain);
        Close(ref _direct);
        Close(ref _atEnd);
    }

    private void Close(ref int number)
    {
        if (number < 0)
            return;
        int old = number;
        number = -1;
        worker.Require(model, Act.Close, caller.Close(old, model.Index));
    }

    private int Open(ref int number, int flags)
    {
        if (number < 0)
        {
            flags |= isWritable ? Libc.ReadWrite : Libc.ReadOnly;
            var outcome = caller.Open(FullName, flags, model.Index);
            worker.Require(model, Act.Open, outcome);
            number = (int)outcome.Value;
        }

        return number;
    }
}
