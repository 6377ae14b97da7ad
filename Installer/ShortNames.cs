using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;

namespace ScoutFs.Installer;

/// <summary>Short (8.3) file names, which the File table requires and wixl does not generate.</summary>
internal static partial class ShortNames
{
    /// <summary>Returns SQL that sets a short name for each file that needs one. The name is the same in every
    /// version.</summary>
    public static IEnumerable<string> Statements(IEnumerable<ProductFile> files) =>
        from file in files
        where !ShortName().IsMatch(file.Name)
        let stem = file.ComponentId.ToString("N")[..8]
        let extension = string.Concat(Path.GetExtension(file.Name).Take(4))
        select $"UPDATE `File` SET `FileName` = '{stem}{extension}|{file.Name}' WHERE `File` = '{file.Id}'";

    [GeneratedRegex(@"^[A-Za-z0-9_-]{1,8}(\.[A-Za-z0-9_-]{1,3})?$")]
    private static partial Regex ShortName();
}
