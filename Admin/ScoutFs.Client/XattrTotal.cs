namespace ScoutFs.Client;

/// <summary>The name of a total: three numbers whose meaning the application defines.</summary>
/// <param name="First">First number.</param>
/// <param name="Second">Second number.</param>
/// <param name="Third">Third number.</param>
public readonly record struct TotalName(ulong First, ulong Second, ulong Third);

/// <summary>Sum over extended attributes of all files of a volume, kept up to date by the volume.</summary>
/// <param name="Name">The total; see <see cref="XattrName.InTotal"/>.</param>
/// <param name="Sum">Sum of their values.</param>
/// <param name="Count">Number of them.</param>
public readonly record struct XattrTotal(TotalName Name, long Sum, long Count);

/// <summary>An index key in the volume's xattr index; see <see cref="XattrName.InIndex"/>.</summary>
/// <param name="Major">Major part of the key.</param>
/// <param name="Minor">Minor part of the key.</param>
/// <param name="Ino">Inode number of the indexed file.</param>
public readonly record struct XattrIndexPlace(byte Major, ulong Minor, ulong Ino);
