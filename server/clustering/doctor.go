package clustering

import (
	"context"
	"net/netip"

	"github.com/conclave-voice/conclave/api/clusterstatus"
)

// Ask queries a running node from another process. dir and address are its Config.Dir and Config.Address.
func Ask(ctx context.Context, dir string, address netip.AddrPort) (clusterstatus.Self, error) {
	bundle, err := openBundle(dir)
	if err != nil {
		return clusterstatus.Self{}, err
	}
	return clusterstatus.QuerySelf(ctx, bundle, address.String(), dialerAt(address))
}
