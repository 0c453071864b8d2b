package replica

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/revision"
)

const (
	// lateChange is the age from which the replica is taken to have a change. One that a partition has held up may have been undone since.
	lateChange = 15 * time.Second
	// observedTime is how long a revocation is remembered whose revision does not arrive.
	observedTime = 24 * time.Hour
)

// revocations are the revoked credentials, new passwords and blocks that the node knows of, and that the replica or the database may lack.
type revocations struct {
	mu sync.Mutex // of writers
	// recent hold until the replica has them, because the database may fail before the next refresh.
	recent *grantSet
	// observed were read from the database, and their revisions have not arrived, as in a partition. So this node cannot replay them.
	observed *grantSet
	// lost were observed before the database went back in time. They hold until it changes the same credential or block.
	lost *grantSet
}

func openRevocations(file string, logger hclog.Logger) *revocations {
	return &revocations{
		recent: openGrantSet(file, logger), observed: openGrantSet(file+"-observed", logger), lost: openGrantSet(file+"-lost", logger),
	}
}

// revised takes the grants of a revision. late is set if the replica has them already.
func (v *revocations) revised(grants []revision.Grant, number int64, late bool, now time.Time) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !late {
		v.recent.add(grants, number, now)
	}
	v.observed.remove(grants)
	v.lost.add(v.lost.among(grants), now.UnixMicro(), now)
}

// copied takes the grants that a refresh has changed.
func (v *revocations) copied(grants []revision.Grant, now time.Time) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.observe(grants, now)
	v.lost.remove(grants)
}

// missed takes a token that the database lacks, although the replica still has it.
func (v *revocations) missed(t store.APIToken, now time.Time) {
	v.mu.Lock()
	defer v.mu.Unlock()
	grants := []revision.Grant{{Kind: revision.Token, Key: t.Hash, Name: t.Name, Revoked: true}}
	v.recent.add(grants, 0, now)
	v.observe(grants, now)
}

// observe needs the lock.
func (v *revocations) observe(grants []revision.Grant, now time.Time) {
	hasRevision := func(g revision.Grant) bool { known, _ := v.recent.find(g.Kind, g.Key); return known.Number > 0 }
	v.observed.add(slices.DeleteFunc(slices.Clone(grants), hasRevision), now.UnixMicro(), now)
}

// rewound notes that the database has gone back in time.
func (v *revocations) rewound() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.observed.moveTo(v.lost)
}

// forget drops the recent revocations that a replica as of copied has, and the others when they expire.
func (v *revocations) forget(copied time.Time) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.recent.forget(copied)
	v.observed.forget(copied.Add(-observedTime))
	v.lost.forget(copied.Add(-observedTime))
}

func (v *revocations) has(kind revision.GrantKind, key string) bool {
	return v.lost.has(kind, key) || v.recent.has(kind, key)
}

// hasObserved reports whether the database was seen to revoke or replace a row's credentials. A refresh may see that although it began
// before the row was read, or fails later.
func (v *revocations) hasObserved(row any) (found bool) {
	switch row := row.(type) {
	case store.SIPUser:
		_, found = v.observed.find(revision.SIPUser, row.HA1SHA256)
		found = found || v.observed.revokesDeviceOf(&row) || revision.UnrevokedPBX(&row, v.observed.hasPBXSource) != row.PBX
	case store.APIToken:
		_, found = v.observed.find(revision.Token, row.Hash)
	}
	return found
}

// user gives a user its newest digests. It reports false if the user is removed.
func (v *revocations) user(u *store.SIPUser) bool { return v.lost.user(u) && v.recent.user(u) }

// Learn takes a configuration change of any node. The credentials that it revokes are refused from now on.
func (r *Replica) Learn(rev revision.Revision) {
	if !rev.Grants || len(rev.Rows) == 0 {
		return
	}
	tables, err := revision.Unpack(rev.Rows)
	if err != nil {
		r.logger.Warn("cannot read a configuration change; it holds after the next refresh", "change", rev.Header.String(), "error", err)
	}
	r.revocations.revised(revision.Grants(tables), rev.Number, r.Stats().Changes.Sub(rev.At) > lateChange, r.clock.Now())
}
