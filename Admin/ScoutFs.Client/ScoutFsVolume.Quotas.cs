using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using ScoutFs.Cluster.Grpc.Archive;
using NodeRule = ScoutFs.Cluster.Grpc.Archive.QuotaRule;

namespace ScoutFs.Client;

/// <content>Quota rules.</content>
public sealed partial class ScoutFsVolume
{
    /// <summary>Lists all quota rules, in unspecified order.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    public IAsyncEnumerable<QuotaRule> ListQuotaRulesAsync(CancellationToken cancellationToken = default) =>
        Stub.ListAsync(
            Stub.ListQuotaRules,
            new QuotaRulesRequest(),
            piece => piece.Rules.Select(static rule => new QuotaRule
            {
                Priority = (byte)rule.Priority,
                Operation = (QuotaOperation)rule.Operation,
                First = ToNumber(rule.Names[0]),
                Second = ToNumber(rule.Names[1]),
                Third = ToNumber(rule.Names[2]),
                Limit = rule.Limit,
                IsOfCount = rule.IsOfCount,
            }),
            cancellationToken);

    /// <summary>Adds a rule.</summary>
    /// <param name="rule">The rule.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ScoutFsException"><see cref="ScoutFsError.AlreadyExists"/>, <see cref="ScoutFsError.Invalid"/>.
    /// </exception>
    public Task AddQuotaRuleAsync(QuotaRule rule, CancellationToken cancellationToken = default) =>
        Stub.CallAsync(Stub.AddQuotaRuleAsync, ToNode(rule), cancellationToken);

    /// <summary>Deletes a rule.</summary>
    /// <param name="rule">Must match the existing rule in every field.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ScoutFsException"><see cref="ScoutFsError.NotFound"/>.</exception>
    public Task DeleteQuotaRuleAsync(QuotaRule rule, CancellationToken cancellationToken = default) =>
        Stub.CallAsync(Stub.DeleteQuotaRuleAsync, ToNode(rule), cancellationToken);

    private static QuotaNumber ToNumber(QuotaName name) => new((QuotaSource)name.Source, name.Value, name.IsSelected);

    private static NodeRule ToNode(QuotaRule rule)
    {
        ArgumentNullException.ThrowIfNull(rule);
        var node = new NodeRule
        {
            Priority = rule.Priority,
            Operation = (uint)rule.Operation,
            Limit = rule.Limit,
            IsOfCount = rule.IsOfCount,
        };
        foreach (var number in (ReadOnlySpan<QuotaNumber>)[rule.First, rule.Second, rule.Third])
        {
            node.Names.Add(new QuotaName
            {
                Source = (uint)number.Source,
                Value = number.Value,
                IsSelected = number.IsSelecting,
            });
        }

        return node;
    }
}
