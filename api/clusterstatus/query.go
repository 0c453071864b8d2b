package clusterstatus

import (
	"context"
	"errors"
	"net"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
)

// ErrOlderRelease means that a node cannot encrypt calls yet.
var ErrOlderRelease = errors.New("it runs an earlier release")

// Self is a node's status, and its site's Raft group as it sees it.
type Self struct {
	Site   string
	Status v1.NodeStatus
	Raft   v1.SiteRaft
}

// QuerySelf asks the bundle's own node, from another process. The certificate authenticates the request, so no API token is needed.
func QuerySelf(ctx context.Context, bundle *certs.Bundle, address string, dialer *net.Dialer) (Self, error) {
	client := clientAt(bundle, address, dialer)
	defer client.Close()
	self := bundle.Identity()
	response, err := rpc.Call[statusRequest, statusResponse](ctx, client, self, methodStatus, statusRequest{Site: self.Site})
	return Self{Site: self.Site, Status: response.Status, Raft: response.Raft}, err
}

// QueryEncryption asks the node at an RPC address about its encryption, from outside the cluster.
func QueryEncryption(ctx context.Context, bundle *certs.Bundle, node certs.Identity, address string,
	dialer *net.Dialer) (EncryptionReport, error) {
	client := clientAt(bundle, address, dialer)
	defer client.Close()
	report, err := rpc.Call[struct{}, EncryptionReport](ctx, client, node, methodEncryption, struct{}{})
	if errors.Is(err, rpc.ErrNoMethod) {
		return report, ErrOlderRelease
	}
	return report, err
}

func clientAt(bundle *certs.Bundle, address string, dialer *net.Dialer) *rpc.Client {
	return rpc.NewClient(bundle, func(certs.Identity) (string, bool) { return address, true }, nil, dialer)
}
