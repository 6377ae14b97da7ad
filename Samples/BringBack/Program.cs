// Recalls the offline files that applications wait for, from the copies that CopyChanges made. Runs until stopped:
//
//     BringBack /mnt/archive /tape

using System;
using System.IO;
using System.Threading.Tasks;
using ScoutFs.Client;

if (args.Length != 2)
{
    Console.Error.WriteLine("BringBack MOUNT-POINT DIRECTORY");
    return 64;
}

using var volume = await ScoutFsVolume.OpenAsync(args[0]);
string archive = args[1];
Console.WriteLine($"Serving {volume.MountPoint}");
await foreach (var waiting in volume.ListWaitingAsync(follows: true))
{
    try
    {
        await StageAsync(waiting);
    }
    catch (ScoutFsException exception) when (
        exception.Error is ScoutFsError.NotFound or ScoutFsError.ContentsChanged)
    {
        // The file was deleted or changed, so nothing waits for this version any more.
    }
}

return 0;

async Task StageAsync(WaitingReader waiting)
{
    var file = await volume.GetFileAsync(waiting.Ino);

    // An earlier waiter for the same file may already have caused it to be staged.
    if (file.OfflineBytes == 0)
        return;
    try
    {
        await using var copy = File.OpenRead(Path.Combine(archive, file.Version.ToString()));
        long bytes = await volume.StageAsync(file.Version, copy);
        Console.WriteLine($"{file.Version} {bytes} for {waiting.Program}");
    }
    catch (Exception exception) when (exception is IOException and not ScoutFsException)
    {
        // Fail the waiters so that they do not block forever.
        int count = await volume.FailWaitingAsync(waiting.Ino);
        await Console.Error.WriteLineAsync(
            $"{file.Version}: {exception.Message} Programs that got an error instead: {count}.");
    }
}
