package revision

import (
	"slices"

	"github.com/conclave-voice/conclave/store"
)

// PBXSource is a host from which a PBX may call without a password, or trustedUDP.
const PBXSource GrantKind = "pbx_source"

// trustedUDP is the PBXSource of a PBX whose datagrams need no password.
const trustedUDP = "udp"

// pbxKey returns the key of a PBXSource.
func pbxKey(username, source string) string { return username + " " + source }

// pbxGrants returns the sources that a change of a user has taken away or added. value reads a column of a row, which may be nil.
func pbxGrants(c Change, value func(Row, string) any) (grants []Grant) {
	sources := func(r Row) (all []string) {
		for _, column := range []string{"pbx_host", "pbx_second_host"} {
			if host, _ := value(r, column).(string); host != "" {
				all = append(all, host)
			}
		}
		if value(r, "pbx_trust_udp") == int64(1) {
			all = append(all, trustedUDP)
		}
		return all
	}
	name, _ := value(c.Row(), "username").(string)
	realm, _ := value(c.Row(), "realm").(string)
	before, after := sources(c.Before), sources(c.After)
	for _, source := range slices.Concat(before, after) {
		if had, has := slices.Contains(before, source), slices.Contains(after, source); had != has {
			grants = append(grants, Grant{Kind: PBXSource, Key: pbxKey(name, source), Name: name, Realm: realm, Revoked: had, New: has})
		}
	}
	return grants
}

// UnrevokedPBX returns a user's settings without the sources whose keys are revoked.
func UnrevokedPBX(u *store.SIPUser, revoked func(key string) bool) store.PBX {
	p := u.PBX
	for _, a := range [...]*store.PBXAddress{&p.Address, &p.Second} {
		if a.Host != "" && revoked(pbxKey(u.Username, a.Host)) {
			*a = store.PBXAddress{}
		}
	}
	p.TrustUDP = p.TrustUDP && !revoked(pbxKey(u.Username, trustedUDP))
	return p
}
