using NUnit.Framework;
using ScoutFs.Driver.WinFsp.Hosting;

namespace ScoutFs.Driver.Tests.WinFsp;

internal sealed partial class CallerTokenTests
{
    [Test]
    public void Request_WithoutAToken_IsNoAdministrators() => Assert.That(CallerToken.IsAdministrator(), Is.False);
}
