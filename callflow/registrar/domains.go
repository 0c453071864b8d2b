package registrar

import (
	"cmp"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Host returns the host name by which a phone has registered, as SIP domains are written.
func (b Binding) Host() string {
	host, _, _ := strings.Cut(b.Domain, ":")
	return store.FoldDomain(host)
}

// Party returns a phone's user for a To header. The host is for a user without a SIP domain.
func (b Binding) Party(host string) signaling.Party {
	return signaling.Party{User: store.LocalName(b.User), Host: cmp.Or(store.DomainOf(b.User), host)}
}

// UsersByHost returns the users without a SIP domain who are registered at this site, by the host names that their phones use.
func (t *Table) UsersByHost(now time.Time) map[string][]string {
	t.mu.Lock()
	defer t.mu.Unlock()
	users := map[string][]string{}
	for name, entries := range t.users {
		for _, e := range entries {
			if e.Until.After(now) && store.DomainOf(name) == "" {
				host := e.Host()
				users[host] = append(users[host], name)
			}
		}
	}
	return users
}
