package replica

import (
	"errors"
	"maps"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/durable"
	"github.com/conclave-voice/conclave/store/revision"
)

// revocations are the revoked credentials, new passwords and blocks that the node knows of, and that the replica may lack. Without
// them, a database that goes away before the next refresh would bring a revoked credential back. They are kept in a file too.
type revocations struct {
	file   string
	logger hclog.Logger

	mu    sync.Mutex // of writers
	known atomic.Pointer[map[grantKey]knownGrant]
}

type grantKey struct {
	kind revision.GrantKind
	key  string
}

type knownGrant struct {
	revision.Grant
	Number  int64 // of its revision
	Learned time.Time
}

func openRevocations(file string, logger hclog.Logger) *revocations {
	v := &revocations{file: file, logger: logger}
	list, err := durable.ReadJSON[[]knownGrant](file)
	if err != nil {
		logger.Warn("cannot read the revocations that the local replica lacks", "error", err)
	}
	v.known.Store(new(merged(nil, list)))
	return v
}

func merged(known map[grantKey]knownGrant, news []knownGrant) map[grantKey]knownGrant {
	all := make(map[grantKey]knownGrant, len(known)+len(news))
	maps.Copy(all, known)
	for _, g := range news {
		if key := (grantKey{g.Kind, g.Key}); g.Number >= all[key].Number {
			all[key] = g
		}
	}
	return all
}

func (v *revocations) add(grants []revision.Grant, number int64, now time.Time) {
	var news []knownGrant
	for _, g := range grants {
		if _, was := v.find(g.Kind, g.Key); was || !g.New {
			news = append(news, knownGrant{g, number, now})
		}
	}
	if len(news) > 0 {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.store(merged(*v.known.Load(), news))
	}
}

// forget drops those that a copy of that time has.
func (v *revocations) forget(copied time.Time) {
	v.mu.Lock()
	defer v.mu.Unlock()
	known := *v.known.Load()
	rest := maps.Clone(known)
	if maps.DeleteFunc(rest, func(_ grantKey, g knownGrant) bool { return g.Learned.Before(copied) }); len(rest) < len(known) {
		v.store(rest)
	}
}

func (v *revocations) store(known map[grantKey]knownGrant) {
	v.known.Store(&known)
	var err error
	if len(known) > 0 {
		err = durable.WriteJSON(v.file, slices.Collect(maps.Values(known)))
	} else if err = os.Remove(v.file); errors.Is(err, os.ErrNotExist) {
		err = nil
	}
	if err != nil {
		v.logger.Warn("cannot save the revocations that the local replica lacks", "error", err)
	}
}

func (v *revocations) find(kind revision.GrantKind, key string) (knownGrant, bool) {
	g, found := (*v.known.Load())[grantKey{kind, key}]
	return g, found
}

func (v *revocations) has(kind revision.GrantKind, key string) bool {
	g, _ := v.find(kind, key)
	return g.Revoked
}

// user gives a user its newest digests. It reports false if the user is removed.
func (v *revocations) user(u *store.SIPUser) bool {
	for number := int64(0); ; { // the password may have changed several times
		g, found := v.find(revision.SIPUser, u.HA1SHA256)
		switch {
		case !found || g.Number <= number:
			return true
		case g.Revoked:
			return false
		}
		u.HA1MD5, u.HA1SHA256, number = g.HA1MD5, g.HA1SHA256, g.Number
	}
}

// lateChange is the age from which the replica is taken to have a change. One that a partition has held up may have been undone since.
const lateChange = 15 * time.Second

// Learn takes a configuration change of any node. The credentials that it revokes are refused from now on.
func (r *Replica) Learn(rev revision.Revision) {
	if !rev.Grants || len(rev.Rows) == 0 || r.Stats().Changes.Sub(rev.At) > lateChange {
		return
	}
	tables, err := revision.Unpack(rev.Rows)
	if err != nil {
		r.logger.Warn("cannot read a configuration change; it holds after the next refresh", "change", rev.Header.String(), "error", err)
	}
	r.revocations.add(revision.Grants(tables), rev.Number, r.clock.Now())
}
