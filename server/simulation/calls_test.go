//go:build !race

package simulation

import (
	"crypto/rand"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
)

const (
	// callsPerSecond begin at each node. That is the busy hour of docs/operator/sizing.md.
	callsPerSecond = 3
	// stepTime is how long a call rings, and talks. Its cost here does not depend on that.
	stepTime = 500 * time.Millisecond
	// These give a call about the Raft bytes that TestCostOfACall measures.
	checkpointBytes, eventBytes = 1600, 200

	customer = store.CustomerID("cus_01jabcdefghjkmnpqrstvwxyz0")
)

// makeCalls has each node call users at the next one of its site, and returns when these calls have ended.
func (c *cluster) makeCalls(seconds int) {
	var calls sync.WaitGroup
	for range seconds * callsPerSecond {
		for i := range c.nodes {
			first := i % (len(c.nodes) / nodesPerSite) * nodesPerSite
			site, number := c.nodes[first:first+nodesPerSite], i/(len(c.nodes)/nodesPerSite)
			calls.Go(func() { c.call(site[number], site[(number+1)%nodesPerSite], site[0]) })
			time.Sleep(time.Second / time.Duration(callsPerSecond*len(c.nodes)))
		}
	}
	calls.Wait()
}

// call makes the requests of a call between two SIP users. The oldest node of the site announces their presence.
func (c *cluster) call(from, to, oldest *node) {
	legs := map[*node]activity.Dialog{from: newDialog(), to: newDialog()}
	from.Registrars().Elsewhere(c.Context(), []string{legs[to].Name})
	c.write(from, "last-dialled", legs[from].Name, "+15550002000")
	room := store.Room{ID: store.RoomID(rand.Text()), HomeSite: from.place.Site}
	where, err := from.Locator().Locate(c.Context(), room, sites.Assignment{})
	if err != nil || where.Kind != store.KindMain {
		c.Errorf("%v has placed a call at %+v: %v", from.place, where, err)
	}
	for _, step := range []string{"ringing", "on-the-phone", "available"} {
		for n, d := range legs {
			if d.Answered = step != "ringing"; d.Answered {
				c.write(oldest, "presence.announcement", d.Name, map[string]string{"Status": step, "Site": n.place.Site})
				oldest.emit()
			}
			n.emit()
			if step == "available" {
				n.board.Remove(d.Call)
				n.Custody().Release(d.Call)
			} else {
				n.board.Set(d)
				n.Custody().Keep(d.Call, noise(checkpointBytes))
			}
		}
		time.Sleep(stepTime)
	}
	from.Locator().Release(room.ID, where.Epoch)
}

func newDialog() activity.Dialog {
	return activity.Dialog{
		Party: activity.Party{Customer: customer, Name: rand.Text()}, Call: store.CallID(rand.Text()), Since: time.Now(),
		SIPCallID: rand.Text() + "@192.0.2.100", LocalTag: rand.Text()[:12], RemoteTag: rand.Text()[:16],
		Remote: "+15550002000", RemoteName: "Ann Example",
	}
}

func (n *node) emit() {
	n.events.Emit(store.EventPresenceChanged, events.About{Customer: customer}, noise(eventBytes))
}

// noise does not compress.
func noise(size int) []byte {
	b := make([]byte, size)
	rand.Read(b)
	return b
}

func (n *node) table(kind string) officestate.Table[any] {
	return officestate.NewTable[any](n.state, kind, officestate.Cluster)
}

func (c *cluster) write(n *node, kind, user string, value any) {
	if err := n.table(kind).Put(officestate.Key{Customer: customer, Owner: user}, value, time.Time{}); err != nil {
		c.Error(err)
	}
}

// publish lights a lamp and writes a record at a node. It returns a test for whether a node has both.
func (c *cluster) publish(at *node) func(*node) bool {
	d := newDialog()
	at.board.Set(d)
	c.write(at, "marker", d.Name, true)
	return func(n *node) bool {
		return len(n.board.Of(d.Party)) == 1 && len(n.table("marker").List(customer, d.Name)) == 1
	}
}
