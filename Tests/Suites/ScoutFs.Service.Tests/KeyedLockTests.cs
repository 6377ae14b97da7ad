using System;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Platform.Threading;

namespace ScoutFs.Service.Tests;

/// <summary>The order and the end of waits for a key.</summary>
internal sealed class KeyedLockTests
{
    [Test]
    public async Task Release_RepeatedAfterACanceledWait_AdmitsOnlyTheNextWaiter()
    {
        var locks = new KeyedLock<int>();
        using var source = new CancellationTokenSource();
        var first = await locks.EnterAsync(1, CancellationToken.None);
        var canceled = locks.EnterAsync(1, source.Token).AsTask();
        var second = locks.EnterAsync(1, CancellationToken.None).AsTask();
        await source.CancelAsync();
        await Assert.ThatAsync(() => canceled, Throws.InstanceOf<OperationCanceledException>());
        first.Dispose();
        first.Dispose();
        Assert.That((locks.TryEnter(1).HasValue, locks.TryEnter(2).HasValue), Is.EqualTo((false, true)));
        (await second).Dispose();
        Assert.That(locks.TryEnter(1), Is.Not.Null);
    }
}
