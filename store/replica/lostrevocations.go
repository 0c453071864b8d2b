package replica

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/revision"
)

// namedRevocations is how many LostRevocations names.
const namedRevocations = 20

// LostRevocations names those that only this node enforces, because the database has lost them. It is empty if there are none.
func (r *Replica) LostRevocations() string {
	var names []string
	for _, g := range *r.revocations.lost.known.Load() {
		if change, lacks := lackedChange(context.Background(), r.cache.Load(), g.Grant); lacks {
			names = append(names, fmt.Sprintf("%s %q", change, g.Name))
		}
	}
	slices.Sort(names)
	if more := len(names) - namedRevocations; more > 0 {
		names = append(names[:namedRevocations], fmt.Sprintf("and %d more", more))
	}
	return strings.Join(names, ", ")
}

// lackedChange describes a revocation, and reports whether a copy lacks it.
func lackedChange(ctx context.Context, copied Reads, g revision.Grant) (change string, lacks bool) {
	switch g.Kind {
	case revision.Token:
		_, err := copied.TokenByHash(ctx, g.Key)
		return "the removal of token", err == nil
	case revision.CallLink:
		_, err := copied.CallLink(ctx, store.CallLinkID(g.Key))
		return "the removal of call link", err == nil
	case revision.Device:
		u, err := copied.SIPUser(ctx, g.Realm, g.Name)
		return "the revocation of a device of user", err == nil && slices.Contains(u.Devices.Tags(), store.DeviceTag(g.Key))
	case revision.PBXSource:
		u, _ := copied.SIPUser(ctx, g.Realm, g.Name) // a missing user has no address
		return "the revocation of an address of PBX", revision.UnrevokedPBX(&u, func(key string) bool { return g.Revoked && key == g.Key }) != u.PBX
	case revision.Account:
		a, err := copied.Account(ctx, store.Scope{}, store.AccountID(g.Key))
		return "the block or removal of account", err == nil && g.Revoked && !a.Blocked
	}
	change = "the new password of user"
	if g.Revoked {
		change = "the removal or renaming of user"
	}
	u, err := copied.SIPUser(ctx, g.Realm, g.Name)
	return change, err == nil && u.HA1SHA256 == g.Key && g.HA1SHA256 != g.Key
}
