package serviceaddress

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/internal/pacing"
)

// The addresses of a lost site get a lease at its standby site, whose home is "SITE/NODE". They stay there until the site is back and
// no call uses them, because calls cannot follow them back.

// siteOf returns the site of an adopted home, or "".
func siteOf(home string) string {
	if site, _, adopted := strings.Cut(home, "/"); adopted {
		return site
	}
	return ""
}

// Adopted reports whether the addresses are another site's.
func (s State) Adopted() bool { return siteOf(s.Home) != "" }

// Adopt makes this site serve the addresses of a lost site's node. It does not wait for that.
func (k *Keeper) Adopt(ctx context.Context, site, node string, addresses []Address) error {
	if k.Holder(addresses[0].Addr) != "" { // since an earlier loss
		return nil
	}
	if k.config.Hook == nil || !k.isCapable(addresses) {
		return errors.New("this node needs a service-hook, and a service-address of the same family")
	}
	state, err := json.Marshal(record{Addresses: addresses, Released: true, Next: k.config.Self.Node})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*requestTimeout)
	defer cancel()
	if err := k.config.Group.PutDialog(ctx, registry.LeaseName(site+"/"+node), 1, state); err != nil {
		return fmt.Errorf("write the lease: %w", err)
	}
	_ = k.config.Group.Sync(ctx) // else the lease is discovered a little later
	pacing.Wake(k.adopted)
	return nil
}

// AdoptedFrom returns the addresses of another site that this one has.
func (k *Keeper) AdoptedFrom(site string) (list []netip.Addr) {
	for _, s := range k.States() {
		for _, a := range s.Addresses {
			if siteOf(s.Home) == site {
				list = append(list, a.Addr)
			}
		}
	}
	return list
}

// atStandby reports whether this site must leave its addresses to its standby site.
func (l *lease) atStandby() bool {
	has := l.config.AtStandby
	return has != nil && siteOf(l.home) == "" && slices.ContainsFunc(l.record.Addresses, func(a Address) bool { return has(a.Addr) })
}
