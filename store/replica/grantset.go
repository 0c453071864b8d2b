package replica

import (
	"errors"
	"maps"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/durable"
	"github.com/conclave-voice/conclave/store/revision"
)

// grantSet has the newest state of some credentials and blocks, in memory and in a file. It has one writer at a time.
type grantSet struct {
	file   string
	logger hclog.Logger
	known  atomic.Pointer[map[grantKey]knownGrant]
}

type grantKey struct {
	kind revision.GrantKind
	key  string
}

type knownGrant struct {
	revision.Grant
	Number  int64 // the higher one wins
	Learned time.Time
}

func openGrantSet(file string, logger hclog.Logger) *grantSet {
	v := &grantSet{file: file, logger: logger}
	list, err := durable.ReadJSON[[]knownGrant](file)
	if err != nil {
		logger.Warn("cannot read the revocations that the local replica lacks", "error", err)
	}
	v.known.Store(new(merged(nil, list)))
	return v
}

func merged(known map[grantKey]knownGrant, updates []knownGrant) map[grantKey]knownGrant {
	all := make(map[grantKey]knownGrant, len(known)+len(updates))
	maps.Copy(all, known)
	for _, g := range updates {
		if key := (grantKey{g.Kind, g.Key}); g.Number >= all[key].Number {
			all[key] = g
		}
	}
	return all
}

func (v *grantSet) add(grants []revision.Grant, number int64, now time.Time) {
	var updates []knownGrant
	for _, g := range grants {
		if _, was := v.find(g.Kind, g.Key); was || !g.New {
			updates = append(updates, knownGrant{g, number, now})
		}
	}
	if len(updates) > 0 {
		v.store(merged(*v.known.Load(), updates))
	}
}

// forget drops those that were learned before a time.
func (v *grantSet) forget(before time.Time) {
	var old []revision.Grant
	for _, g := range *v.known.Load() {
		if g.Learned.Before(before) {
			old = append(old, g.Grant)
		}
	}
	v.remove(old)
}

// remove drops those with the keys of some grants.
func (v *grantSet) remove(grants []revision.Grant) {
	if grants = v.among(grants); len(grants) == 0 {
		return
	}
	rest := maps.Clone(*v.known.Load())
	for _, g := range grants {
		delete(rest, grantKey{g.Kind, g.Key})
	}
	v.store(rest)
}

// among returns those grants whose keys the set has.
func (v *grantSet) among(grants []revision.Grant) (found []revision.Grant) {
	for _, g := range grants {
		if _, has := v.find(g.Kind, g.Key); has {
			found = append(found, g)
		}
	}
	return found
}

// moveTo empties the set into another.
func (v *grantSet) moveTo(other *grantSet) {
	if known := *v.known.Load(); len(known) > 0 {
		other.store(merged(*other.known.Load(), slices.Collect(maps.Values(known))))
		v.store(nil)
	}
}

func (v *grantSet) store(known map[grantKey]knownGrant) {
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

func (v *grantSet) find(kind revision.GrantKind, key string) (knownGrant, bool) {
	g, found := (*v.known.Load())[grantKey{kind, key}]
	return g, found
}

func (v *grantSet) has(kind revision.GrantKind, key string) bool {
	g, _ := v.find(kind, key)
	return g.Revoked
}

func (v *grantSet) hasDevice(tag store.DeviceTag) bool { return v.has(revision.Device, string(tag)) }

func (v *grantSet) hasPBXSource(key string) bool { return v.has(revision.PBXSource, key) }

// revokesDeviceOf reports whether a user still has the credential of a revoked device.
func (v *grantSet) revokesDeviceOf(u *store.SIPUser) bool {
	return len(*v.known.Load()) > 0 && slices.ContainsFunc(u.Devices.Tags(), v.hasDevice)
}

// user gives a user its newest digests, and takes revoked devices and PBX addresses away. It reports false if the user is removed.
func (v *grantSet) user(u *store.SIPUser) bool {
	if v.revokesDeviceOf(u) {
		u.Devices = u.Devices.Revoke(v.hasDevice)
	}
	u.PBX = revision.UnrevokedPBX(u, v.hasPBXSource)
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
