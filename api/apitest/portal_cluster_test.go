package apitest

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
)

// twoSites adds a site with a dead node to a standalone node, and reports the admin commands that it gets.
type twoSites struct {
	backend.Cluster
	commands chan string
}

func (c twoSites) Overview(ctx context.Context) []v1.SiteDetail {
	there := v1.SiteDetail{Site: v1.Site{Site: "there", Verdict: "down", Mode: "auto", Nodes: 1}, Views: []v1.SiteView{},
		Members: []v1.NodeDetail{{Node: v1.Node{Site: "there", Node: "n2", Since: time.Now()}}}}
	return append(c.Cluster.Overview(ctx), there)
}

func (c twoSites) Trust() v1.Trust {
	return v1.Trust{Cluster: "test", KeysSince: time.Now(), Revoked: []v1.Revocation{{Site: "there", Node: "n3", At: time.Now()}}}
}

func (c twoSites) report(command ...any) error {
	c.commands <- fmt.Sprintln(command...)
	return nil
}

func (c twoSites) Remove(_ context.Context, node store.Place) error {
	return c.report("remove", node.Node)
}
func (c twoSites) Force(_ context.Context, site, mode string) error {
	return c.report("force", site, mode)
}
func (c twoSites) RotateKeys(context.Context) (int, error) { return 2, c.report("rotate") }

func (c twoSites) DrainSite(_ context.Context, site string, d v1.SiteDraining) error {
	return c.report("drain", site, d.To, d.Within)
}

func TestClusterCommandsInTheBrowser(t *testing.T) {
	testenv.Long(t)
	f, axe := newFixture(t, false), browser.Axe(t)
	cluster := twoSites{f.config.Cluster, make(chan string, 10)}
	f.config.Cluster = cluster
	f.must(f.store.StartRun(t.Context(),
		store.NodeRun{Place: store.Place{Site: "there", Node: "n2"}, Incarnation: 1, StartedAt: f.clock.Now().Add(-time.Hour)}))
	f.must(f.store.Watermarks().RecordRewind(t.Context(),
		store.Rewind{Journal: store.JournalID{Node: "n1", ID: "j"}, From: f.clock.Now(), To: f.clock.Now()}))
	b := f.portal(t, "operator")
	expect := func(want string) {
		t.Helper()
		b.Holds("!document.querySelector('dialog, [aria-busy]')")
		select {
		case got := <-cluster.commands:
			if got != want+"\n" {
				t.Errorf("the cluster got %q, want %q", got, want)
			}
		default:
			t.Fatalf("the cluster did not get %q: %s", want, b.Read("body"))
		}
	}

	b.Shows("The database went back in time")
	checkAppearance(t, b, axe, "alarms")
	b.Click("main", "Acknowledge")
	b.Click("dialog", "Acknowledge")
	b.Hides("The database went back in time")
	b.Click("tr[contains(.,'n2')]", "Remove")
	b.Click("dialog", "Remove")
	expect("remove n2")

	b.Evaluate("location.hash = '#/cluster/there'") // the toast covers the link to it
	b.Click("main", "Override probes")
	b.Type("dialog [name=mode]", "Up")
	b.Click("dialog", "Save")
	expect("force there up")
	b.Click("main", "Drain")
	b.Type("dialog [name=to]", "here")
	b.Type("dialog [name=minutes]", "30")
	b.Click("dialog", "Preview")
	b.Shows("Calls that remain after 30 min are ended.")
	b.Click("dialog", "Drain")
	expect("drain there here 1800")

	b.Click("nav", "Cluster")
	b.Click("main", "Keys")
	b.Shows("All of node n3")
	b.Holds("document.querySelector('#menu [aria-current]').innerText == 'Cluster'")
	checkAppearance(t, b, axe, "keys")
	b.Click("main", "Rotate keys")
	b.Click("dialog", "Rotate")
	expect("rotate")
}

func TestJournalInTheBrowser(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	for _, node := range []string{"lost", "found"} { // runs that the store does not know
		f.must(f.journal.Heartbeat(t.Context(), node, 1, f.clock.Now()))
	}
	f.delivering()
	f.must(f.journal.Drained(t.Context()))
	f.must(f.store.StartRun(t.Context(),
		store.NodeRun{Place: store.Place{Site: "here", Node: "found"}, Incarnation: 1, StartedAt: f.clock.Now().Add(-time.Hour)}))
	b := f.portal(t, "operator")
	b.Click("main", "Journal")
	b.Shows("Journal of node n1", "Requeue all")
	checkAppearance(t, b, browser.Axe(t), "journal")
	b.Click("tr[contains(.,'lost')]", "Show")
	b.Shows("Rejected record")
	b.Click("dialog", "Close")
	b.Click("tr[contains(.,'lost')]", "Discard")
	b.Type("dialog [name=why]", "a test")
	b.Click("dialog", "Discard")
	b.Hides("Requeue all")
	b.Click("main", "Requeue")
	b.Shows("Requeued 1 record.", "None. Records that")
	f.must(f.journal.Drained(t.Context()))
	if dead := f.journal.Stats().DeadLetters; dead != 0 {
		t.Errorf("%d dead letters are left", dead)
	}
}
