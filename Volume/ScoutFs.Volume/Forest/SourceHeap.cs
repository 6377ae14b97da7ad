using ScoutFs.Volume.Format;

namespace ScoutFs.Volume.Forest;

/// <summary>A binary min-heap of the trees that are being merged, ordered by the key of each tree's current item.
/// </summary>
/// <remarks>Trees are numbered from 0. Among equal keys the lowest number comes first, so fs_root (source 0) wins a seq
/// tie with a log tree. Not thread-safe. A mutable struct, so that a cursor pays for no further object: keep it in a
/// field that is not read-only, and do not copy it.</remarks>
/// <param name="sourceCount">The number of trees.</param>
internal struct SourceHeap(int sourceCount)
{
    private readonly ItemKey[] _keys = new ItemKey[sourceCount];
    private readonly int[] _heap = new int[sourceCount];
    private int _count;

    /// <summary>Whether no tree is in the heap.</summary>
    public readonly bool IsEmpty => _count == 0;

    /// <summary>The lowest key. The heap must not be empty.</summary>
    public readonly ref readonly ItemKey FirstKey => ref _keys[_heap[0]];

    /// <summary>The tree with the lowest key. The heap must not be empty.</summary>
    public readonly int First => _heap[0];

    /// <summary>The key with which a tree was last pushed, also after it was popped.</summary>
    public readonly ref readonly ItemKey KeyOf(int source) => ref _keys[source];

    /// <summary>Removes all trees.</summary>
    public void Clear() => _count = 0;

    /// <summary>Adds a tree that is not in the heap, with the key of its current item.</summary>
    public void Push(int source, in ItemKey key)
    {
        _keys[source] = key;
        int child = _count++;
        while (child > 0)
        {
            int parent = (child - 1) / 2;
            if (!IsBefore(source, _heap[parent]))
                break;
            _heap[child] = _heap[parent];
            child = parent;
        }

        _heap[child] = source;
    }

    /// <summary>Removes and returns <see cref="First"/>.</summary>
    public int Pop()
    {
        int top = _heap[0];
        int last = _heap[--_count];
        int parent = 0;
        while (true)
        {
            int child = (2 * parent) + 1;
            if (child >= _count)
                break;
            if (child + 1 < _count && IsBefore(_heap[child + 1], _heap[child]))
                child++;
            if (!IsBefore(_heap[child], last))
                break;
            _heap[parent] = _heap[child];
            parent = child;
        }

        _heap[parent] = last;
        return top;
    }

    private readonly bool IsBefore(int left, int right)
    {
        int order = ItemKey.Compare(_keys[left], _keys[right]);
        return order != 0 ? order < 0 : left < right;
    }
}
