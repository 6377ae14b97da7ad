using System.Threading;
using ScoutFs.Cluster.Grpc.Admin;

namespace ScoutFs.Service.Lifecycle;

/// <summary>The state of a mount and the message that status shows with it. Thread-safe.</summary>
internal sealed class MountState
{
    private readonly Lock _lock = new();
    private NodeState _state = NodeState.Starting;
    private string _message = "Mounting the volume.";

    /// <summary>The current state and message.</summary>
    public (NodeState State, string Message) Current
    {
        get
        {
            lock (_lock)
                return (_state, _message);
        }
    }

    /// <summary>Enters a state.</summary>
    public void Set(NodeState state, string message)
    {
        lock (_lock)
            (_state, _message) = (state, message);
    }

    /// <summary>Replaces the message, unless it is the reason for an isolation.</summary>
    public void SetMessage(string message)
    {
        lock (_lock)
        {
            if (_state != NodeState.Isolated)
                _message = message;
        }
    }

    /// <summary>Changes from mounted to isolated.</summary>
    /// <returns>False in any other state: during shutdown the result of the unmount reports the isolation.</returns>
    public bool TryIsolate(string reason)
    {
        lock (_lock)
        {
            if (_state != NodeState.Mounted)
                return false;
            (_state, _message) = (NodeState.Isolated, reason);
            return true;
        }
    }
}
