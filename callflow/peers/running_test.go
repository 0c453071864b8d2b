package peers

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// hosts is a node with conferences. If silent, it times out.
type hosts struct {
	Conferences
	ids    []store.ConferenceID
	silent chan struct{}
}

func (h hosts) Running(q conference.Query) (list []conference.Running) {
	if h.silent != nil {
		<-h.silent
	}
	for _, id := range h.ids {
		if q.Conference == "" || q.Conference == id {
			list = append(list, conference.Running{Row: store.Conference{ID: id, RoomName: strings.Repeat("room", 60)}})
		}
	}
	return list
}

// callers are those that a node has answered.
type callers map[store.ParticipantID]member.Origin

func (c callers) Origins([]store.ParticipantID) map[store.ParticipantID]member.Origin { return c }

// fakeDirectory reports all nodes but one as alive.
type fakeDirectory struct{}

func (fakeDirectory) SIP(store.Place) (netip.AddrPort, bool) { return netip.AddrPort{}, false }
func (fakeDirectory) Alive(n store.Place) bool               { return n.Node != "dead" }
func (fakeDirectory) Cut(site string) bool                   { return site == "cut" }
func (fakeDirectory) Elsewhere() []store.Place               { return nil }
func (fakeDirectory) Others() []store.Place                  { return nil }

// All nodes are queried in parallel. The result names those that are dead, partitioned, too slow, or too old to know the RPC.
func TestRunningEverywhere(t *testing.T) {
	bundle := authority(t)
	addresses := map[string]string{}
	silent := make(chan struct{})
	many := hosts{}
	for i := range 4000 { // too much for an uncompressed RPC
		many.ids = append(many.ids, store.ConferenceID(fmt.Sprintf("c%04d", i)))
	}
	for node, here := range map[string]Conferences{"many": many, "slow": hosts{silent: silent}, "old": nil} {
		server := rpc.NewServer(Codes(), hclog.NewNullLogger())
		if here != nil {
			ServeConferences(server, here, users{})
		}
		var stop func()
		addresses[node], stop = serve(t, server, bundle(node))
		defer stop()
	}
	defer close(silent)
	client := rpc.NewClient(bundle("asks"), func(n certs.Identity) (string, bool) { return addresses[n.Node], true }, Codes(), &net.Dialer{})
	defer client.Close()
	self := store.Place{Site: "a", Node: "asks"}
	all := []store.Place{self, {Site: "a", Node: "many"}, {Site: "a", Node: "old"}, {Site: "a", Node: "dead"}, {Site: "cut", Node: "far"}}
	e := NewEverywhere(self, hosts{ids: []store.ConferenceID{"c0000-here"}}, callers{"ann": {Called: "1"}}, NewClient("test", client, fakeDirectory{}), func() []store.Place { return all })

	e.timeout = time.Minute // this machine may be slow
	found, missing := e.Running(t.Context(), conference.Query{})
	if len(found) != 4001 || found[1].Row.ID != "c0000-here" {
		t.Errorf("%d conferences", len(found))
	}
	why := map[string]string{}
	for _, s := range missing {
		why[s.Node.Node] = s.Why
	}
	if len(why) != 3 || !strings.Contains(why["old"], "version") || why["dead"] != errDead.Error() || why["far"] != errCut.Error() {
		t.Errorf("%v", why)
	}
	all = append(all, store.Place{Site: "a", Node: "slow"}) // not awaited once there is a result
	if found, missing := e.Running(t.Context(), conference.Query{Conference: "c0007"}); len(found) != 1 || missing != nil {
		t.Errorf("%v, missing %v", found, missing)
	}
	if known := e.Origins(t.Context(), []store.ParticipantID{"ann"}); known["ann"].Called != "1" {
		t.Errorf("%v", known)
	}
	e.timeout = time.Millisecond
	all = all[len(all)-1:]
	_, missing = e.Running(t.Context(), conference.Query{})
	if len(missing) != 1 || missing[0].Why != "timeout: no response within 1ms" {
		t.Errorf("%v", missing)
	}
	all = []store.Place{self, {Site: "a", Node: "many"}}
	e.timeout = time.Minute
	if page, _ := e.Running(t.Context(), conference.Query{Page: store.Page{Limit: 2}}); !slices.EqualFunc(page, []store.ConferenceID{"c0000", "c0000-here"},
		func(r conference.Running, id store.ConferenceID) bool { return r.Row.ID == id }) {
		t.Errorf("%v", page)
	}
}
