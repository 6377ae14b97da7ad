using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using NUnit.Framework;

namespace ScoutFs.PowerShell.Tests;

/// <summary>How objects look.</summary>
internal sealed class ViewTests
{
    private Shell _shell = null!;

    /// <summary>Names of types that are shown here.</summary>
    public static IReadOnlySet<string> Shown { get; } = typeof(ViewTests).GetMethod(nameof(Objects_Shown_HaveUnits))!
        .GetCustomAttributes<TestCaseAttribute>()
        .Select(static view => ((string)view.Arguments[0]!).Split('.')[^1])
        .ToHashSet();

    [OneTimeSetUp]
    public void Start() => _shell = new Shell();

    [OneTimeTearDown]
    public void End() => _shell.Dispose();

    [TestCase(
        "Volumes.MountedVolume",
        """
        MountPoint = 'S:'; State = 'Isolated'; FreeDataBytes = 3GB; TotalDataBytes = 10TB; Inodes = 1234567
        WaitingForData = 2; Message = 'A device is gone.'
        """,
        """
        MountPoint State       Free     Size  Inodes WaitingForData Message
        ---------- -----       ----     ----  ------ -------------- -------
        S:         Isolated 3.00 GB 10.00 TB 1234567              2 A device is gone.
        """)]
    [TestCase(
        "Volumes.VolumeActivity",
        """
        MountPoint = 'S:'; Duration = [timespan]'0:0:2'; Operations = 900; ReadBytes = 4MB; WrittenBytes = 0
        Processes = , 'robocopy (17)'; Locks = , 'S:\log'
        """,
        """
        MountPoint Ops/s  Read/s Written/s Processes       Locks
        ---------- -----  ------ --------- ---------       -----
        S:           450 2.00 MB       0 B {robocopy (17)} {S:\log}
        """)]
    [TestCase(
        "Offline.NewVolume",
        """
        MetaDevice = 'naa.600a'; DataDevice = 'naa.600b'; Fsid = '0123456789abcdef'; Uuid = 'u'; FormatVersion = 2
        TotalMetaBytes = 64GB; TotalDataBytes = 10TB; QuorumSlot = '0,10.0.0.1,5000', '1,10.0.0.2,5000'
        """,
        """
        MetaDevice    : naa.600a
        DataDevice    : naa.600b
        Fsid          : 0123456789abcdef
        Uuid          : u
        FormatVersion : 2
        Metadata      : 64.00 GB
        Data          : 10.00 TB
        QuorumSlot    : {0,10.0.0.1,5000, 1,10.0.0.2,5000}
        """)]
    [TestCase(
        "Offline.MachineDisk",
        """
        Id = 'naa.600a0b80001111aa'; DevicePath = '\\.\PhysicalDrive2'; SizeBytes = 512; IsUsable = $true
        Holds = @(); Model = 'Fast'
        """,
        """
        Id                   DevicePath          Size IsUsable Holds Model
        --                   ----------          ---- -------- ----- -----
        naa.600a0b80001111aa \\.\PhysicalDrive2 512 B True     {}    Fast
        """)]
    [TestCase(
        "Clusters.ClusterNode",
        "MountPoint = 'S:'; Rid = '0123456789abcdef'; IsLeading = $true; Role = 'leader'; Term = 7; Locks = 12",
        """
        MountPoint Rid              IsLeading Role   Term Locks
        ---------- ---              --------- ----   ---- -----
        S:         0123456789abcdef True      leader    7    12
        """)]
    [TestCase(
        "Clusters.PendingFence",
        """
        MountPoint = 'S:'; Rid = '0123456789abcdef'; Address = '10.0.0.2'; Reason = 'LostConnection'
        Since = [datetime]'2026-01-02 03:04:05'
        """,
        """
        MountPoint Rid              Address  Reason         Since
        ---------- ---              -------  ------         -----
        S:         0123456789abcdef 10.0.0.2 LostConnection 01/02/2026 03:04:05
        """)]
    [TestCase(
        "Archive.ArchiveFile",
        """
        Type = 'File'; OnlineBytes = 4096; OfflineBytes = 1GB; Length = 1GB; DataVersion = 17
        FullName = 'S:\film.mov'
        """,
        """
        Type  Online Offline    Size DataVersion FullName
        ----  ------ -------    ---- ----------- --------
        File 4.00 KB 1.00 GB 1.00 GB          17 S:\film.mov
        """)]
    [TestCase(
        "Archive.FileExtent",
        "Offset = 0; Length = 4096; State = 'Online'; DeviceOffset = 8192; FullName = 'S:\\film.mov'",
        """
        Offset Length State  DeviceOffset FullName
        ------ ------ -----  ------------ --------
             0   4096 Online         8192 S:\film.mov
        """)]
    [TestCase(
        "Offline.QuorumMember",
        "MetaDevice = 'naa.600a'; Number = 1; Address = '10.0.0.1'; Port = 5000",
        """
        MetaDevice Number Address  Port
        ---------- ------ -------  ----
        naa.600a        1 10.0.0.1 5000
        """)]
    [TestCase(
        "Clusters.ClusterLock",
        "MountPoint = 'S:'; Covers = 'inodes 1024 to 2047'; Mode = 'Write'; Users = 2; IsWanted = $true",
        """
        MountPoint Covers              Mode  Users IsWanted
        ---------- ------              ----  ----- --------
        S:         inodes 1024 to 2047 Write     2 True
        """)]
    [TestCase(
        "Clusters.FileLock",
        """
        Path = 'a.db'; Kind = 'Posix'; Mode = 'Write'; Start = 0; End = 9; ProcessId = 7; WaitsFor = 'Holder'
        BlockingRid = '0123456789abcdef'
        """,
        """
        Path Kind  Mode  Start End ProcessId WaitsFor BlockingRid
        ---- ----  ----  ----- --- --------- -------- -----------
        a.db Posix Write     0   9         7 Holder   0123456789abcdef
        """)]
    [TestCase(
        "Clusters.NodeCertificate",
        """
        Certificate = 'C:\c\node1.crt'; Key = 'C:\c\node1.key'; Fsid = '0123456789abcdef'
        ValidUntil = [datetime]'2036-01-02'
        """,
        """
        Certificate    Key            Fsid             ValidUntil
        -----------    ---            ----             ----------
        C:\c\node1.crt C:\c\node1.key 0123456789abcdef 01/02/2036
        """)]
    [TestCase(
        "Clusters.ClusterSession",
        """
        MountPoint = 'S:'; Rid = '0123456789abcdef'; Address = '10.0.0.2'; IsLeading = $true; IsVoter = $true
        IsOwn = $false; State = 'Connected'
        """,
        """
        MountPoint Rid              Address  IsLeading IsVoter IsOwn State
        ---------- ---              -------  --------- ------- ----- -----
        S:         0123456789abcdef 10.0.0.2 True      True    False Connected
        """)]
    [TestCase(
        "Clusters.ClusterLeader",
        "MountPoint = 'S:'; Slot = 1; Address = '10.0.0.2'; Rid = '0123456789abcdef'; Term = 12",
        """
        MountPoint Slot Address  Rid              Term
        ---------- ---- -------  ---              ----
        S:            1 10.0.0.2 0123456789abcdef   12
        """)]
    [TestCase(
        "Clusters.ClusterFinding",
        "Check = 'port'; Target = '1: 10.0.0.2:5000'; Verdict = 'Fault'; Text = 'Nobody answers.'",
        """
        Verdict Check Target           Text
        ------- ----- ------           ----
        Fault   port  1: 10.0.0.2:5000 Nobody answers.
        """)]
    [TestCase(
        "Clusters.NodeCondition",
        """
        MountPoint = 'S:'; Rid = '0123456789abcdef'; Address = '10.0.0.2'; State = 'Gone'
        Reason = 'Switch it off.'
        """,
        """
        MountPoint Rid              Address  State Reason
        ---------- ---              -------  ----- ------
        S:         0123456789abcdef 10.0.0.2 Gone  Switch it off.
        """)]
    [TestCase(
        "Archive.DataWaiter",
        """
        MountPoint = 'S:'; Ino = 11264; Operation = 'Read'; Program = 'tail'; ProcessId = 17; Offset = 4096
        Since = [datetime]'2026-01-02 03:04:05'; Reason = 'Cold.'
        """,
        """
          Ino Offset Operation Since               ProcessId Program Reason
          --- ------ --------- -----               --------- ------- ------
        11264   4096 Read      01/02/2026 03:04:05        17 tail    Cold.
        """)]
    [TestCase(
        "Archive.IndexedInode",
        "MountPoint = 'S:'; Major = 3; Minor = 17; Ino = 11264",
        """
        MountPoint Major Minor   Ino
        ---------- ----- -----   ---
        S:             3    17 11264
        """)]
    [TestCase(
        "Archive.HiddenXattr",
        "Name = 'scoutfs.hide.note'; FullName = 'S:\\film.mov'; Ino = 11264",
        """
        Name              FullName      Ino
        ----              --------      ---
        scoutfs.hide.note S:\film.mov 11264
        """)]
    [TestCase(
        "Archive.RecallPolicy",
        "MountPoint = 'S:'; ImplicitRecall = $true; DenyProcess = 'clamd', 'updatedb'",
        """
        MountPoint ImplicitRecall DenyProcess
        ---------- -------------- -----------
        S:         True           {clamd, updatedb}
        """)]
    [TestCase(
        "Archiver.ArchivedVersion",
        """
        FullName = 'S:\film.mov'; Version = '1024.7'; State = 'deleted'; Length = 3GB
        ArchiveTime = [datetime]'2026-01-02 03:04:05'
        """,
        """
        Version ArchiveTime            Size State   FullName
        ------- -----------            ---- -----   --------
        1024.7  01/02/2026 03:04:05 3.00 GB deleted S:\film.mov
        """)]
    [TestCase(
        "Archiver.ArchiverStatus",
        "MountPoint = 'S:'; IsHealthy = $false; UsedPercent = 81; OpenChanges = 12; Problems = , 'No archiver runs.'",
        """
        MountPoint IsHealthy UsedPercent OpenChanges Problems
        ---------- --------- ----------- ----------- --------
        S:         False     81          12          {No archiver runs.}
        """)]
    [TestCase(
        "Archiver.JournalEntry",
        """
        Time = [datetime]'2026-01-02 03:04:05'; Event = 'recall'; User = 'ann'; Program = 'cat'; Bytes = 3GB
        Path = '/film.mov'
        """,
        """
        Time                Event  User Program    Size Path      Arguments
        ----                -----  ---- -------    ---- ----      ---------
        01/02/2026 03:04:05 recall ann  cat     3.00 GB /film.mov
        """)]
    [TestCase(
        "Tapes.TapeCartridge",
        "Store = 'vault'; Barcode = 'A00001L9'; State = 'full'; Location = 'slot 7'; WrittenBytes = 16TB",
        """
        Store Barcode  State Location  Written Live Note
        ----- -------  ----- --------  ------- ---- ----
        vault A00001L9 full  slot 7   16.00 TB
        """)]
    public void Objects_Shown_HaveUnits(string type, string properties, string view)
    {
        string text = _shell.Render($"[pscustomobject]@{{ PSTypeName = 'ScoutFs.PowerShell.{type}'\n{properties} }}");
        Assert.That(text, Is.EqualTo(view + "\n"), text);
    }
}
