namespace ScoutFs.Cluster.Sessions;

/// <summary>What an <see cref="AdminMessage"/> asks for. These are on the wire; never renumber them, and do
/// not use 8, which earlier builds send.</summary>
public enum AdminKind
{
    /// <summary>Response: the request was refused or has failed.</summary>
    Refused = 0,

    /// <summary>Response: the request has succeeded.</summary>
    Done = 1,

    /// <summary>To the leader: grow to these bytes of metadata and data; 0: unchanged, unless both are 0.</summary>
    Grow = 2,

    /// <summary>To the leader: add a slot at an endpoint, which is its address × 65536 + its port or 0.</summary>
    AddVoter = 3,

    /// <summary>To the leader: remove the slot of an endpoint.</summary>
    RemoveVoter = 4,

    /// <summary>To the leader: give the slot of the first endpoint the second.</summary>
    MoveVoter = 5,

    /// <summary>To the leader: freeze for at most so many seconds.</summary>
    /// <remarks>The first number of the response is the ID of the freeze; earlier releases send 0.</remarks>
    Freeze = 6,

    /// <summary>To the leader: thaw. The first number is a FreezeEnd.</summary>
    /// <remarks>A dry run gets the same number as <see cref="Freeze"/>.</remarks>
    Thaw = 7,

    /// <summary>To the leader: thaw only if the first number is the ID of the current freeze.</summary>
    ThawById = 9,

    /// <summary>To a mount: report the bytes of both devices.</summary>
    MeasureDevices = 32,

    /// <summary>To a mount: use so many bytes of them.</summary>
    ExtendDevices = 33,

    /// <summary>To a mount: read the slots from the superblock, and refuse an address that it may not call.</summary>
    ReadSlots = 34,

    /// <summary>To a mount: commit, and hold changes for at most so many seconds.</summary>
    HoldChanges = 35,

    /// <summary>To a mount: continue; it refuses if it has continued already.</summary>
    /// <remarks>The first number is a FreezeEnd. That of the response counts the freezes that lapsed before.</remarks>
    ResumeChanges = 36,

    /// <summary>Apply the settings that the volume stores. The leader forwards this kind and all later ones to the
    /// mount whose rid is the first number.</summary>
    /// <remarks>If the text names the ID map's xattr, the mount applies the ID mapping instead, and responds with the
    /// same text. Releases before 1.3.0 ignore the text.</remarks>
    ReloadSettings = 64,

    /// <summary>Check that the node could use these stored options.</summary>
    CheckSettings = 65,

    /// <summary>Return a renewed copy of this certificate, in Base64.</summary>
    SignCertificate = 66,

    /// <summary>Renew the node's certificate now.</summary>
    RenewCertificate = 67,

    /// <summary>Return the name in the node's certificate.</summary>
    GetName = 68,
}
