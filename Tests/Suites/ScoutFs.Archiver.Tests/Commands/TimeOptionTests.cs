using System;
using NUnit.Framework;
using ScoutFs.Archiver.Commands;

namespace ScoutFs.Archiver.Tests.Commands;

public sealed class TimeOptionTests
{
    [TestCase("2027-03-05")]
    [TestCase("2027-03-05T12:00Z")]
    [TestCase("2027-03-05 12:00:01.5 +0100")]
    [TestCase("2027/03/05")]
    [TestCase("5 March 2027")]
    [TestCase("Fri, 05 Mar 2027 12:00:00 GMT")]
    [TestCase("12/31/2026 3 PM")]
    [TestCase("05.05.2027")]
    [TestCase("12:30")]
    public void Time_WithOneReading_IsAccepted(string text) =>
        Assert.That(TimeOption.FindFault(text, TimeZoneInfo.Utc), Is.Null);

    [TestCase("05.03.2027")]
    [TestCase("5/3/2027 12:00")]
    [TestCase("05-03-2027 12:00Z")]
    [TestCase("12:00 05.03.2027")]
    [TestCase("05.03.27 12:00 +0100")]
    [TestCase("05.03")]
    [TestCase("05-Mar-27")]
    [TestCase("yesterday")]
    public void Time_WithSeveralReadingsOrNone_IsRefused(string text) =>
        Assert.That(TimeOption.FindFault(text, TimeZoneInfo.Utc), Is.Not.Null);

    [TestCase("2027-10-31 02:30", true)]
    [TestCase("2027-10-31 02:30Z", false)]
    public void LocalTime_InTheRepeatedHour_IsRefused(string text, bool isRefused)
    {
        var rule = TimeZoneInfo.AdjustmentRule.CreateAdjustmentRule(
            default, DateTime.MaxValue.Date, TimeSpan.FromHours(1), At(3, 28), At(10, 31));
        var zone = TimeZoneInfo.CreateCustomTimeZone("test", TimeSpan.FromHours(1), "", "", "", [rule]);
        Assert.That(TimeOption.FindFault(text, zone) is not null, Is.EqualTo(isRefused));

        static TimeZoneInfo.TransitionTime At(int month, int day) =>
            TimeZoneInfo.TransitionTime.CreateFixedDateRule(default(DateTime).AddHours(3), month, day);
    }
}
