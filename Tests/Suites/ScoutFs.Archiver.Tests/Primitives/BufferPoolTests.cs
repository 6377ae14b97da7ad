using System;
using System.Linq;
using System.Runtime.CompilerServices;
using NUnit.Framework;
using ScoutFs.Archiver.Primitives;

namespace ScoutFs.Archiver.Tests.Primitives;

/// <summary>The bound on large buffers.</summary>
internal sealed class BufferPoolTests
{
    private const int Bytes = BufferPool.BufferBytes;

    [Test]
    public void TryRent_AtTheLimit_RefusesCopiesFirstAndNeverARequiredBuffer()
    {
        var pool = new BufferPool();
        var copies = Enumerable.Range(0, 20).Select(_ => pool.TryRent(Bytes)).OfType<BufferPool.Rental>().ToList();
        int recalls = Enumerable.Range(0, 20).Count(_ => pool.TryRent(Bytes, isForRecall: true) is not null);
        Assert.That((copies.Count, recalls), Is.EqualTo((9, 3)));
        using var required = pool.Rent(Bytes);
        copies.ForEach(lease => lease.Dispose());
        Assert.That(pool.TryRent(Bytes), Is.Not.Null);
    }

    [Test]
    public void IdleBuffer_AtAFullCollection_IsFreed()
    {
        var pool = new BufferPool();
        var idle = RentAndReturn(pool);

        GC.Collect();

        Assert.That(idle.IsAlive, Is.False);
        Assert.That(pool.Rent(Bytes).Array, Has.Length.EqualTo(Bytes));

        [MethodImpl(MethodImplOptions.NoInlining)]
        static WeakReference RentAndReturn(BufferPool pool)
        {
            using var rental = pool.Rent(Bytes);
            return new(rental.Array);
        }
    }

    [Test]
    public void Buffer_DisposedTwice_IsReusedOnceUnlessItWasAbandoned([Values] bool isReusable)
    {
        var pool = new BufferPool();
        var lease = pool.Rent(Bytes);
        byte[] array = lease.Array;
        lease.IsReusable = isReusable;
        lease.Dispose();
        lease.Dispose();
        Assert.That(Enumerable.Range(0, 2).Count(_ => pool.Rent(Bytes).Array == array), Is.EqualTo(isReusable ? 1 : 0));
    }
}
