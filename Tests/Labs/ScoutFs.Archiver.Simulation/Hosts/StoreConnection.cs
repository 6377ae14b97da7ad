using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using ScoutFs.Archiver.Simulation.Models;
using ScoutFs.Archiver.Simulation.Oracles;
using ScoutFs.Archiver.Simulation.Scheduling;
using ScoutFs.Archiver.Stores;
using ScoutFs.Testing.Archive;

namespace ScoutFs.Archiver.Simulation.Hosts;

/// <summary>Schedules the calls of one process to a <see cref="SimStore"/>, and injects their faults.</summary>
internal sealed class StoreConnection(Invocation command, SimStore store) : StoreClient(store)
{
    private static readonly TimeSpan HangDuration = TimeSpan.FromMinutes(6);

    // The fault of the call that is taking effect.
    private Fault _fault;

    protected override DateTimeOffset Now => World.Scheduler.Now;

    private World World => command.World;

    // Waits for the call's turn, and applies the faults that do not depend on the verb.
    protected override async Task<T> AdmitAsync<T>(string verb, string key, Func<T> call)
    {
        command.Calls?.Add(Describe(verb, key));
        var fault = Fault.None;
        if (command.CallCount++ >= command.Plan.Call && command.Suffered != command.Plan.Fault && command.Job.IsAlive
            && Describe(verb, key) is var described && described.Admits(command.Plan.Fault)
            && command.Target?.Invoke(described) != false)
        {
            command.Suffered = fault = command.Plan.Fault;
            command.Job.Log(EventTrace.Steps, $"{fault} at {verb} {Name}", key);
            Disturb(fault);
        }

        await World.Scheduler.AdmitAsync(command.Job, fault == Fault.Hang ? HangDuration : TimeSpan.Zero);
        command.Job.Log(
            verb is "write" or "delete" or "flush" ? EventTrace.Changes : EventTrace.Calls, $"{verb} {Name}", key);
        if (store.IsDown || fault == Fault.Error || (key == store.FailingKey && verb != "stat"))
            throw Outage();
        _fault = fault;
        var result = call();
        return fault == Fault.LostReply ? throw Outage() : result;
    }

    // An upgrade rewrites the catalogues of all volumes, and records no version of its own.
    protected override SimObject NewObject(string key, byte[] bytes) =>
        new(bytes, command.Args[0] == "upgrade" ? -1 : command.Node.Volume)
        {
            Bytes = Decrypt(key, bytes),
            Written = Now,
            Version = store.NextVersion,
        };

    protected override SimObject? Find(string key, long offset = 0, long? length = null)
    {
        if (_fault is Fault.Missing or Fault.Corrupt or Fault.Unreadable)
            World.Damage(store, key, _fault, offset, length);
        return _fault == Fault.Stale ? ChangesOf("read", key).Last().Before : store[key];
    }

    protected override List<KeyValuePair<string, SimObject>> List(string folder)
    {
        var changes = ChangesOf("list", folder);
        if (_fault == Fault.Missing && changes.LastOrDefault(change => store[change.Key] is not null).Key is { } newest)
            World.Damage(store, newest, _fault);
        var found = base.List(folder);
        command.ListedCount += found.Count;
        if (_fault == Fault.Stale)
        {
            var (key, before) = changes.Last();
            _ = found.RemoveAll(entry => entry.Key == key);
            if (before is not null)
                found.Add(new(key, before));
        }

        // A directory has no order.
        if (World.Choices.Percent(50))
            found.Reverse();
        return found;
    }

    protected override long LengthOf(string key, SimObject found)
    {
        // This is all that a release checks of a cold copy.
        if (store.IsCold(key))
            _ = command.Opened.Add(found);
        return base.LengthOf(key, found);
    }

    protected override Assessment? Assess(string key, SimObject? found)
    {
        // This is all that a release checks of a copy with evidence.
        if (found is not null && !store.IsDirectory)
            _ = command.Opened.Add(found);
        return base.Assess(key, found);
    }

    protected override Stream Open(string key, SimObject found, int start, int end)
    {
        _ = command.Opened.Add(found);
        return base.Open(key, found, start, end);
    }

    protected override void MeetDamage(string key, SimObject found)
    {
        command.DamageMet.Add((store, key, found));
        base.MeetDamage(key, found);
    }

    protected override StoreException RefuseCold(string key)
    {
        command.HasMetColdMetadata |= !ManualRecovery.IsFileData(key);
        return base.RefuseCold(key);
    }

    protected override StoreException RefuseFull(string key)
    {
        command.HasMetFullStore = true;
        return base.RefuseFull(key);
    }

    protected override void Write(string key, SimObject? value)
    {
        base.Write(key, value);

        // A fault of a write damages the new object.
        _ = Find(key);

        // "tape recover" writes the markers of all volumes, and replication their "whole-" notes.
        if (value is not null && store == World.Site.Stores[0] && command.Args[0] != "tape"
            && key.Split("/reached/") is [_, [>= '0' and <= '9', ..]])
            World.Numbers[command.Node.Volume] = ManualRecovery.NumberOf(key);
    }

    private byte[] Decrypt(string key, byte[] bytes)
    {
        if (!store.IsEncrypted || key.Split('/') is not (["volumes", ..] or ["tape", "data" or "resident", ..]))
            return bytes;
        byte[]? plain = ManualDecryption.TryRead(bytes, World.Site.Secrets.Files[SimSecrets.PathOf(Name)]);
        if (plain is null)
            World.Scheduler.Fail("an object is not encrypted with the store's key", key);
        return plain ?? [];
    }

    private StoreException Outage() => new($"{Name} does not respond.");

    private IEnumerable<(string Key, SimObject? Before)> ChangesOf(string verb, string key) => store.History.Where(
        change => verb == "list" ? change.Key.StartsWith(key, StringComparison.Ordinal) : change.Key == key);

    // Object stores are strongly consistent, so they give no stale answers.
    private StoreCall Describe(string verb, string key) => new(
        Name,
        verb,
        key,
        verb == "list" ? store.List(key).Any() : store[key] is not null,
        store.IsDirectory && ChangesOf(verb, key).Any());

    private void Disturb(Fault fault)
    {
        if (fault == Fault.Kill)
            command.Job.Kill();
        else if (fault == Fault.Signal)
            command.Job.Signal();
        else if (fault == Fault.Pause)
            command.Job.IsPaused = true;
        else if (fault == Fault.PowerLoss)
            World.LosePower();
        else if (fault == Fault.NoSpace)
            store.CapacityBytes = store.UsedBytes;
    }
}
