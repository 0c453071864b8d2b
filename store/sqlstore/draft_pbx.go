package sqlstore

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// pbxHostColumns share one space of values. No unique index can span two columns, so requireUniquePBXHosts stands in for one.
var pbxHostColumns = []string{"pbx_host", "pbx_second_host"}

// pbxHosts is the part of a draft that gives each host to at most one PBX.
type pbxHosts struct {
	users   *table[store.SIPUser]
	indexes []*index[store.SIPUser]
}

func newPBXHosts(users *table[store.SIPUser]) pbxHosts {
	return pbxHosts{users, []*index[store.SIPUser]{
		users.index("pbx_host", "pbx_host <> ''", func(u store.SIPUser) key { return key{u.PBX.Address.Host} }),
		users.index("pbx_second_host", "pbx_second_host <> ''", func(u store.SIPUser) key { return key{u.PBX.Second.Host} }),
	}}
}

// addedHosts returns the hosts of the addresses that a user did not have before.
func addedHosts(old, u store.SIPUser) (hosts []string) {
	for _, a := range u.PBX.Addresses() {
		if !slices.Contains(old.PBX.Addresses(), a) {
			hosts = append(hosts, a.Host)
		}
	}
	return hosts
}

func (h pbxHosts) checkFree(old, u store.SIPUser) error {
	for _, host := range addedHosts(old, u) {
		for _, byHost := range h.indexes {
			for other := range byHost.rows(key{host}) {
				if other.Address() != old.Address() {
					return fmt.Errorf("%w: %s is the address of the PBX %s; PBXs that share an IP address must register",
						store.ErrConflict, host, other.Username)
				}
			}
		}
	}
	return nil
}

// guard follows the draft's writes.
func (h pbxHosts) guard(p *pipeline) {
	var hosts []string
	for _, id := range h.users.order {
		if u := h.users.written[id]; u != nil && u.PBX.Enabled {
			hosts = append(hosts, addedHosts(*cmp.Or(h.users.stored[id], new(store.SIPUser)), *u)...)
		}
	}
	requireUniquePBXHosts(p, hosts)
}

func (c stagedChanges) guardPBXHosts(p *pipeline) {
	var hosts []string
	for _, t := range c.tables {
		for _, column := range pbxHostColumns {
			for _, row := range t.setting(column) {
				hosts = append(hosts, t.text(row, column))
			}
		}
	}
	requireUniquePBXHosts(p, hosts)
}

// requireUniquePBXHosts ends a transaction that has given a host to a second user. All such transactions first write the same row, so
// each one counts after the earlier ones have committed.
func requireUniquePBXHosts(p *pipeline, hosts []string) {
	if len(hosts) == 0 {
		return
	}
	p.exec("INSERT INTO once (name, run, done_at) VALUES ('pbx-hosts', '', $1) ON CONFLICT (name) DO UPDATE SET done_at = $1",
		micros(time.Now()))
	p.requireEach("host", hostTuples(hosts), `(SELECT COUNT(*) FROM sip_user
		WHERE pbx_host = v.host AND pbx_host <> '' OR pbx_second_host = v.host AND pbx_second_host <> '') <= 1`)
}

func hostTuples(hosts []string) (tuples [][]any) {
	for _, host := range hosts {
		tuples = append(tuples, []any{host})
	}
	return tuples
}
