using System.Collections.Generic;
using System.Linq;
using System.Xml.Linq;
using ScoutFs.Installer.Tools;

namespace ScoutFs.Installer;

/// <summary>Generates Files.wxs, with a component for each file that Product.wxs does not name.</summary>
internal static class FilesDocument
{
    private static readonly XNamespace Wix = "http://schemas.microsoft.com/wix/2006/wi";

    // Product.wxs declares these itself, because the services and the custom actions refer to them.
    private static readonly string[] Named = ["scoutfs.exe", "scoutfsd.exe", "scoutfs-console.exe"];

    /// <summary>Writes the document.</summary>
    /// <exception cref="PackageException">A program is missing.</exception>
    public static void Write(IReadOnlyList<ProductFile> files, string path)
    {
        foreach (string name in Named)
        {
            if (files.All(file => file.Name != name))
                throw new PackageException($"{name} is missing from the folder \"files\". Publish it there first.");
        }

        var groups = files.Where(file => !Named.Contains(file.Name))
            .GroupBy(file => file.Folder)
            .Select(folder => new XElement(
                Wix + "ComponentGroup",
                new XAttribute("Id", folder.Key.Group),
                new XAttribute("Directory", folder.Key.Directory),
                folder.Select(ComponentOf)));
        new XDocument(new XElement(Wix + "Wix", new XElement(Wix + "Fragment", groups))).Save(path);
    }

    private static XElement ComponentOf(ProductFile file) => new(
        Wix + "Component",
        new XAttribute("Id", file.Id),
        new XAttribute("Guid", file.ComponentId),
        new XAttribute("Win64", "yes"),
        new XElement(
            Wix + "File",
            new XAttribute("Id", file.Id),
            new XAttribute("Source", $"{file.Folder.Source}/{file.Name}"),
            new XAttribute("KeyPath", "yes")));
}
