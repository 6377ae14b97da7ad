using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Driver.Fuse.Locks;
using ScoutFs.Testing.Nodes;
using ScoutFs.Volume.Locking;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Driver.Tests.Fuse;

/// <summary>The share claims that byte-range locks take.</summary>
internal sealed class SingleWriterClaimsTests : MountedFixture
{
    private const ulong Handle = 5;

    private FakeShares _shares = null!;
    private SingleWriterClaims _claims = null!;
    private ulong _ino;

    [SetUp]
    public async Task LockAnUnlistedFileAsync()
    {
        _shares = new FakeShares();
        _claims = new SingleWriterClaims(Fs, _shares);
        _ino = await CreateAsync("a.ledger");
        Assert.That(await _claims.ClaimAsync(_ino, Handle, waits: false, None), Is.EqualTo(FsError.None));
        Assert.That(_shares.Held, Is.Empty);
    }

    [Test]
    public async Task Lock_AfterTheFileBecameListed_ClaimsOnce([Values("pattern", "rename", "link")] string change)
    {
        var error = change switch
        {
            "pattern" => await Fs.Settings.SetAsync(SingleWriterPatterns.XattrName, Name("*.ledger"), None),
            "rename" => await Fs.RenameAsync(Root, Name("a.ledger"), Root, Name("a.db"), false, None),
            _ => (await Fs.LinkAsync(_ino, Root, Name("a.db"), false, None)).Error,
        };
        Assert.That(error, Is.EqualTo(FsError.None));
        for (int i = 0; i < 2; i++)
            Assert.That(await _claims.ClaimAsync(_ino, Handle, waits: false, None), Is.EqualTo(FsError.None));
        Assert.That(_shares.Held, Is.EqualTo([new ShareClaim(new ShareKey(_ino), ShareBits.Writes)]));
        _claims.OnRelease(Handle);
        Assert.That(_shares.Held, Is.Empty);
    }

    [Test]
    public async Task Lock_OfAnUnlistedFileAfterAWrite_AllocatesNothing([Values] bool hasPatterns)
    {
        if (!hasPatterns)
            Assert.That(await Fs.Settings.SetAsync(SingleWriterPatterns.XattrName, [], None), Is.EqualTo(FsError.None));
        _ = await _claims.ClaimAsync(_ino, Handle, waits: false, None);
        _ = await Fs.WriteAsync(_ino, 0, new byte[1], false, false, None);
        Assert.That(await Allocations.MeasureAsync(1, LockAsync), Is.Zero);

        async Task LockAsync() => _ = await _claims.ClaimAsync(_ino, Handle, waits: false, None);
    }

    private sealed class FakeShares : IShareModes
    {
        public List<ShareClaim> Held { get; } = [];

        public bool IsServed => true;

        public bool TryAcquire(ShareClaim claim) => false;

        public ShareHolder FindHolder(ShareKey key) => default;

        public ValueTask<FsError> AcquireAsync(ShareClaim claim, CancellationToken cancellationToken)
        {
            Held.Add(claim);
            return new(FsError.None);
        }

        public void AcquireNew(ShareClaim claim) => Held.Add(claim);

        public void Prefetch(ulong ino, ulong openIno)
        {
        }

        public void Release(ShareClaim claim) => Assert.That(Held.Remove(claim), Is.True);
    }
}
