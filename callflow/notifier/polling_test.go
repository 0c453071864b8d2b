package notifier

import (
	"context"
	"fmt"
	"strings"
	"testing"
)

// polledNotes serves a site's notes by polling. An empty note does not exist.
type polledNotes struct{ *site }

func (p polledNotes) NewPoller(resource, _ string) Poller {
	var version uint32
	var last string
	return func(_ context.Context, usedVersions uint32, full bool) ([]byte, bool) {
		var note string
		p.change(func() { note = p.notes[Resource{"acme", resource}] })
		if note == "" || note == last && !full {
			return nil, note != last
		}
		version, last = max(version, usedVersions)+1, note
		return fmt.Appendf(nil, "%d %s", version, note), false
	}
}

func newPolledSite(t *testing.T) *site {
	s := newSite(t)
	s.polled = []PolledPackage{polledNotes{s}}
	return s
}

func TestPolledSubscriptionLastsAsLongAsItsResource(t *testing.T) {
	s := newPolledSite(t)
	k := s.phone("ann", "udp", s.start("a")).watch("bob")
	k.awaits("it is pending", func(m message) bool { return strings.HasPrefix(m.Get("Subscription-State"), "pending;expires=") })
	s.change(func() { s.notes[Resource{"acme", "bob"}] = "busy" })
	k.shows("busy")
	s.change(func() { clear(s.notes) })
	k.ends(reasonNoResource)
	s.owns("a:0")
}

func TestPolledRefreshIsChallengedOnlyOnAnotherFlow(t *testing.T) {
	s := newPolledSite(t)
	a := s.start("a")
	ann := s.phone("ann", "udp", a)
	k := ann.watch("bob")
	k.subscribe(200, "Authorization: wrong")
	ann.connect("udp", a)
	k.subscribe(401, "Authorization: wrong")
	k.subscribe(200)
}

func TestPolledSubscriptionsAreLimited(t *testing.T) {
	s := newPolledSite(t)
	a := s.start("a")
	ann := s.phone("ann", "udp", a)
	ann.watch("bob")
	entry := a.records.List("", "")[0]
	entry.Value.Resource = "cat"
	for i := range maxPolled - 1 { // as after a restart, which is quicker than subscribing
		entry.ID, entry.Value.Dialog.CallID = fmt.Sprint(i), ann.key("cat").callID
		s.must(a.records.Put(entry.Key, entry.Value, entry.Expires))
	}
	s.owns(fmt.Sprint("a:", maxPolled))
	s.phone("cat", "udp", a).watch("bob").ends(reasonRejected)
	s.owns(fmt.Sprint("a:", maxPolled))
}
