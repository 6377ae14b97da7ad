namespace ScoutFs.Soak.Archiver.Property;

/// <summary>File types, by the top four bits of st_mode.</summary>
internal enum InodeKind
{
    Fifo = 1,
    Device = 2,
    Directory = 4,
    File = 8,
    Symlink = 10,
    Socket = 12,
}
