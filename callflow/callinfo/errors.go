package callinfo

import (
	"errors"

	"github.com/conclave-voice/conclave/cluster/rpc"
)

// Errors of queries and commands for a call.
var (
	ErrNoCall = errors.New("no such active call")
	// ErrNotNow is wrapped with the reason.
	ErrNotNow = errors.New("not possible now")
	// ErrUnsure means that the same request may be sent again.
	ErrUnsure = errors.New("the call's node is not responding, or a failover is in progress; try again")
)

// FromRPC turns the failure of an RPC to the node of a call into ErrUnsure. The node's own error loses the names of the method and the node,
// because customers read it.
func FromRPC[T any](response T, err error) (T, error) {
	if errors.Is(err, rpc.ErrUnreachable) || errors.Is(err, rpc.ErrBusy) {
		return response, ErrUnsure
	}
	if remote, is := errors.AsType[*rpc.Error](err); is {
		return response, remote
	}
	return response, err
}
