using System.Linq;
using System.Text;
using ScoutFs.Archiver.Simulation.Models;

namespace ScoutFs.Archiver.Simulation.Oracles;

/// <summary>Assembles the objects of a tape store from its cache and cartridges, without the archiver's code.</summary>
/// <remarks>An object without a pointer counts as deleted even if a cartridge still has its bytes, because no reader
/// gets them and <c>tape reuse</c> may erase them.</remarks>
internal sealed class TapeObjects(SimStore cache, TapeGuarantees tapes)
{
    private (int ChangeCount, object Members)? _source;
    private SimStore _objects = new("");

    /// <summary>The file data, maps, indexes and forwards, under the keys that a directory store would use.</summary>
    public SimStore Read()
    {
        var members = tapes.MembersOf(cache);
        if (_source == (cache.ChangeCount, members))
            return _objects;
        (_source, _objects) = ((cache.ChangeCount, members), new SimStore(cache.Name));
        var versions = PackedPointers.Read(cache);
        foreach (var (name, pointer) in cache.List(SimStore.Pointers).Where(entry => !entry.Value.IsUnreadable))
        {
            if (Encoding.UTF8.GetString(pointer.Bytes).TrimEnd('\n').Split(' ') is [_, _, var version, var key]
                && name == SimStore.Pointers + key)
                versions[key] = version;
        }

        foreach (var (key, version) in versions)
        {
            _objects.Replace(
                key,
                members.FirstOrDefault(member => member.Version == version)?.Object
                ?? cache.List($"tape/data/{version}").FirstOrDefault().Value
                ?? cache[$"tape/resident/{version[..6]}/{version}"]);
        }

        return _objects;
    }
}
