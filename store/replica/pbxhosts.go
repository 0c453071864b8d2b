package replica

import (
	"encoding/json"
	"net/netip"
	"slices"

	"github.com/conclave-voice/conclave/store"
)

// pbxHosts has the names of the users with a PBX address, by its host. Its slices are never changed.
type pbxHosts map[netip.Addr][]string

func (h pbxHosts) add(p packedUsers) {
	for _, host := range p.pbxHosts() {
		if !slices.Contains(h[host], p.name()) {
			h[host] = append(slices.Clone(h[host]), p.name())
		}
	}
}

func (h pbxHosts) remove(p packedUsers) {
	for _, host := range p.pbxHosts() {
		h[host] = slices.DeleteFunc(slices.Clone(h[host]), func(name string) bool { return name == p.name() })
		if len(h[host]) == 0 {
			delete(h, host)
		}
	}
}

func (p packedUsers) pbxHosts() (hosts []netip.Addr) {
	for p != "" {
		var u store.SIPUser
		u, _, p = p.next()
		for _, a := range u.PBX.Addresses() {
			hosts = append(hosts, a.AddrPort().Addr())
		}
	}
	return hosts
}

// PBXsAt returns the names of the users that the replica has with a PBX address at a host. The caller must not change them.
func (l *Logins) PBXsAt(host netip.Addr) []string {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.pbxHosts[host.Unmap()]
}

// packPBX returns "" for a user that is no PBX.
func packPBX(p store.PBX) string {
	if !p.Enabled {
		return ""
	}
	text, _ := json.Marshal(p) // it has only plain values
	return string(text)
}

func unpackPBX(text string) store.PBX {
	if text == "" {
		return store.PBX{}
	}
	var p store.PBX
	_ = json.Unmarshal([]byte(text), &p) // packPBX has written it
	return p
}
