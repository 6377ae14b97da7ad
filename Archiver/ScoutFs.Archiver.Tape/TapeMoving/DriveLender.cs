using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.ExceptionServices;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Archiver.Stores;
using ScoutFs.Archiver.TapeStores;
using ScoutFs.Tape.Format;
using ScoutFs.Tape.Libraries;
using ScoutFs.Tape.Scsi;

namespace ScoutFs.Archiver.TapeMoving;

/// <summary>The mover's side of <see cref="DriveLoan"/>. Thread-safe.</summary>
/// <param name="cache">The cache, with the mover's lease.</param>
/// <param name="unfenced">Records each borrower until it has closed its drive.</param>
/// <param name="time">The clock.</param>
internal sealed class DriveLender(TapeCache cache, UnfencedMovers unfenced, TimeProvider time)
{
    // The clocks of hosts may differ. An offer that is no longer true costs only an unanswered loan.
    private static readonly TimeSpan MaxOfferAge = 10 * DriveOffer.Interval;
    private static readonly TimeSpan MaxAnswerTime = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan FailurePause = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<long, bool> _open = new();

    // When each borrower last failed, with a drive or, for "", with all.
    private readonly ConcurrentDictionary<(string Id, string Drive), long> _failed = new();
    private readonly Lock _lock = new();
    private volatile IReadOnlyList<Loan> _offered = [];

    // Guarded by _lock.
    private long _lastNumber;

    /// <summary>The drives. The library is created with this object's <see cref="EjectAsync"/>.</summary>
    public TapeLibrary Library { get; set; } = null!;

    /// <summary>Reads the offers, and deletes what earlier processes have left.</summary>
    public async Task RefreshAsync(CancellationToken end)
    {
        if (!Library.HasChanger || Library.Health.Count < 2)
            return;
        List<Loan> loans = [];
        foreach (string id in (await cache.Medium.ListNamesAsync(DriveOffer.Folder, end)).Where(TapeLabel.IsName))
        {
            var offer = await cache.Medium.TryReadJsonAsync(DriveOffer.Folder + id, TapeJson.Default.DriveOffer, end);
            if (offer is not null && time.GetUtcNow() - offer.Time < MaxOfferAge)
                loans.AddRange(offer.Serials.Select(drive => new Loan(this, id, offer, drive.Key, drive.Value)));
            else
                _ = await cache.Medium.DiscardAsync(DriveOffer.Folder + id, end);
        }

        Accept(loans);
        foreach (string folder in (string[])[DriveLoan.Folder, DriveLoan.Grants, DriveLoan.Reports])
        {
            await foreach (var (key, _) in cache.Medium.ListAsync(folder, end))
            {
                if (long.TryParse(ObjectKind.NamesOf(key)[^1], out long number) && !_open.ContainsKey(number))
                    _ = await Attempt.UnlessDeniedAsync(() => cache.DeleteAsync(key, end));
            }
        }
    }

    /// <summary>Chooses the host for a turn; null: this one.</summary>
    /// <param name="drive">The drive.</param>
    /// <param name="isLocal">This host reaches it.</param>
    /// <param name="isShared">Several drives write, so the hosts get equal shares of all drives.</param>
    public Loan? Choose(string drive, bool isLocal, bool isShared)
    {
        if (isLocal && !isShared)
            return null;

        // The drives with the fewest hosts go first. The result does not depend on which drive asks.
        var (offered, counts) = (_offered, new Dictionary<string, int>());
        var choices = Library.Drives.Select(one => (one.Name, Hosts: offered.Where(loan => loan.Drive == one.Name)
            .Prepend(null).Skip(Library.Reaches(one.Name) ? 0 : 1).ToList<Loan?>()));
        foreach (var (name, hosts) in choices.OrderBy(one => one.Hosts.Count))
        {
            var best = hosts.MinBy(loan => counts.GetValueOrDefault(loan?.Id ?? ""));
            if (name == drive)
                return best;
            counts[best?.Id ?? ""] = counts.GetValueOrDefault(best?.Id ?? "") + (hosts is [] ? 0 : 1);
        }

        return null;
    }

    /// <inheritdoc cref="LibraryAccess.EjectElsewhere"/>
    public Task EjectAsync(string drive) => _offered.FirstOrDefault(loan => loan.Drive == drive) is { } loan
        ? RunAsync(loan, null, new Dictionary<string, byte[]>(), new(null, _ => { }, () => false), default)
        : throw new TapeException(TapeFault.Reset, $"No running archiver reaches the drive {drive}.");

    private void Accept(IEnumerable<Loan> loans)
    {
        lock (_lock)
        {
            var usable = loans.Where(loan => !HasFailed(loan.Id, "") && !HasFailed(loan.Id, loan.Drive))
                .OrderBy(loan => loan.Id, StringComparer.Ordinal).ToList();
            var accepted = Library.AcceptOffers(usable.ConvertAll(loan => (loan.Drive, loan.Serial)));
            _offered = usable.FindAll(loan => accepted.Contains((loan.Drive, loan.Serial)));
        }

        bool HasFailed(string id, string drive) =>
            _failed.TryGetValue((id, drive), out long at) && time.GetElapsedTime(at) < FailurePause;
    }

    // The turn is repeated without this borrower. Neither the drive nor the cartridge is to blame.
    private TapeException Drop(Loan loan, string drive, string reason)
    {
        _failed[(loan.Id, drive)] = time.GetTimestamp();
        Accept(_offered);
        return new TapeException(
            TapeFault.Reset, $"The archiver on {loan.Offer.Host} has failed with the drive {loan.Drive}: {reason}");
    }

    private async Task<DriveLoan.Report> RunAsync(
        Loan loan, WriteOrder? order, IReadOnlyDictionary<string, byte[]> copies, Steps steps, CancellationToken end)
    {
        long number;
        lock (_lock)
            number = _lastNumber = Math.Max(_lastNumber + 1, time.GetUtcNow().ToUnixTimeMilliseconds());
        _open[number] = true;
        string key = $"{DriveLoan.Folder}{loan.Id}/{number}";
        var request = new DriveLoan(loan.Drive, loan.Serial, order, copies, unfenced.FindHost(loan.Drive));
        var watch = new Watch(cache, number, steps, time);
        try
        {
            await unfenced.AddBorrowerAsync(number, loan.Offer, loan.Drive, end);
            await cache.WriteAsync(key, request, TapeJson.Default.DriveLoan, end);
            await watch.RunAsync(end);
        }
        finally
        {
            await unfenced.EndLoanAsync(number, hasStopped: watch.Last?.Result is not null || !watch.HasGranted);
            foreach (string own in (string[])[key, $"{DriveLoan.Grants}{number}", $"{DriveLoan.Reports}{number}"])
                _ = await Attempt.OnStoreAsync(() => cache.DeleteAsync(own, CancellationToken.None));
            _ = _open.TryRemove(number, out _);
        }

        if (watch.Last?.Result is { } ended)
            Library.NoteAlerts(loan.Drive, ended.NeedsCleaning, ended.Alerts);
        watch.Failure?.Throw();
        end.ThrowIfCancellationRequested();
        return watch.Last?.Result switch
        {
            null => throw Drop(loan, "", "It does not respond."),
            { IsOfBorrower: true, Message: var reason } => throw Drop(loan, loan.Drive, reason),
            { Fault: { } fault } result => throw new TapeException(fault, result.Message)
            {
                IsOfLabel = result.IsOfLabel,
                IsOfMediaType = result.IsOfMediaType,
                IsEndMissing = result.IsEndMissing,
            },
            _ => watch.Last,
        };
    }

    /// <summary>A drive, and an archiver that offers to write with it.</summary>
    internal sealed record Loan(DriveLender Lender, string Id, DriveOffer Offer, string Drive, string Serial)
    {
        /// <summary>Has the borrower run a <see cref="WritePass"/>, whose members explain the parameters. It returns
        /// only when the borrower can no longer use the drive.</summary>
        /// <returns>The last progress, and what to throw if the borrower has missed an intact object.</returns>
        public async Task<(WriteProgress, TapeException?)> WriteAsync(
            WriteOrder order,
            IReadOnlyDictionary<string, byte[]> copies,
            Func<Task> begin,
            Action<WriteProgress> advance,
            Func<bool> shouldYield,
            CancellationToken end)
        {
            var report = await Lender.RunAsync(this, order, copies, new(begin, advance, shouldYield), end);
            return (report.Progress!, report.Result!.SourceFault is { } fault ? Lender.Drop(this, "", fault) : null);
        }
    }

    private sealed record Steps(Func<Task>? Begin, Action<WriteProgress> Advance, Func<bool> ShouldYield);

    // Answers the reports of one loan until it has ended or expired. No failure and no cancellation ends it sooner.
    private sealed class Watch(TapeCache cache, long number, Steps steps, TimeProvider time)
    {
        private DriveLoan.Grant? _sent;
        private Task? _beginning;
        private long _heardAt = time.GetTimestamp();

        public DriveLoan.Report? Last { get; private set; }

        public bool HasGranted { get; private set; }

        public ExceptionDispatchInfo? Failure { get; private set; }

        public async Task RunAsync(CancellationToken end)
        {
            _heardAt = time.GetTimestamp();
            while (Last?.Result is null && time.GetElapsedTime(_heardAt) < (HasGranted ? MaxSilence : MaxAnswerTime))
            {
                await Task.Delay(DriveLoan.PollInterval, time, CancellationToken.None);
                _ = await Attempt.OnStoreAsync(() => StepAsync(end.IsCancellationRequested));
            }

            if (_beginning is not null && await Attempt.CatchAsync(() => _beginning, _ => true) is { } failure)
                Failure = ExceptionDispatchInfo.Capture(failure);
        }

        private async Task StepAsync(bool isCanceled)
        {
            var report = await cache.Medium.TryReadJsonAsync(
                $"{DriveLoan.Reports}{number}", TapeJson.Default.Report, CancellationToken.None);
            if (report is not null && report.Beat > (Last?.Beat ?? 0))
                (Last, _heardAt) = (report, time.GetTimestamp());
            if (Last?.Progress is { } progress)
            {
                _beginning ??= Task.Run(steps.Begin!, CancellationToken.None);
                steps.Advance(progress);
            }

            if (Last is not { Result: null })
                return;
            var grant = new DriveLoan.Grant(
                Last.Beat,
                _beginning is { IsCompletedSuccessfully: true },
                steps.ShouldYield(),
                isCanceled || _beginning is { IsCompleted: true, IsCompletedSuccessfully: false });
            if (grant == _sent)
                return;
            HasGranted = true;
            await cache.WriteAsync(
                $"{DriveLoan.Grants}{number}", grant, TapeJson.Default.Grant, CancellationToken.None);
            _sent = grant;
        }
    }
}
