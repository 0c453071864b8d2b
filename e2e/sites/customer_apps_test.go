package sites

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// events reads queue events at a node. next returns the next one's site and type.
func (w *world) events(at string) (next func() string) {
	w.Helper()
	node := w.process(at)
	there, err := w.Callers(node.Site)
	w.must(err)
	address := &url.URL{Scheme: "ws", Host: node.At(lab.HTTPPort).String(), Path: "/api/v1/events", RawQuery: "type=queue"}
	conn, err := socket.Dial(w.ctx, there.DialContext, address, "", map[string][]string{"Authorization": {"Bearer " + w.operator.Token()}}, 1<<20)
	w.must(err)
	w.Cleanup(conn.Close)
	next = func() string {
		w.Helper()
		within, cancel := context.WithTimeout(w.ctx, waitTimeout)
		defer cancel()
		defer context.AfterFunc(within, conn.Close)()
		for {
			var m events.Message
			text, _, err := conn.Read()
			w.must(err, json.Unmarshal(text, &m))
			if m.Type != events.TypeCursor {
				return strings.TrimSpace(m.Site + " " + string(m.Type))
			}
		}
	}
	next() // it is ready
	return next
}

// stream has a node send a conference's audio to a server at a site. It counts the connections that have brought some.
func (w *world) stream(by, conference, to string) *atomic.Int32 {
	w.Helper()
	access, err := w.Access(w.ctx, to, endpoint.UDP)
	w.must(err)
	listener, err := access.Namespace.ListenTCP(netip.AddrPortFrom(access.Address, 0))
	w.must(err)
	var count atomic.Int32
	server := httptest.Server{Listener: listener, Config: &http.Server{Handler: http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		conn, err := socket.Accept(rw, r, 1<<20)
		if err != nil {
			return
		}
		context.AfterFunc(w.ctx, conn.Close)
		audio := sync.OnceFunc(func() { count.Add(1) })
		for _, text, err := conn.Read(); err == nil; _, text, err = conn.Read() {
			if !text {
				audio()
			}
		}
	})}}
	server.Start()
	w.Cleanup(server.Close)
	body := strings.NewReader(fmt.Sprintf(`{"url": "ws://%s/"}`, listener.Addr()))
	r, err := http.NewRequestWithContext(w.ctx, http.MethodPost, w.process(by).URL()+"/api/v1/conferences/"+conference+"/streams", body)
	w.must(err)
	r.Header = http.Header{"Authorization": {"Bearer " + w.operator.Token()}, "Content-Type": {"application/json"}}
	res, err := w.process(by).Client().Do(r)
	w.must(err)
	w.must(res.Body.Close())
	w.until("the stream has audio after the response "+res.Status, func() bool { return count.Load() == 1 })
	return &count
}

// A site is cut off from the other and from the database. A caller there waits in a queue, an agent takes it, a command mutes it, and a
// local reader gets the events. A reader at the other site gets them after the heal.
func TestProgramsAtASiteThatIsCutOff(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, 1)
	const help = "4989777"
	script := filepath.Join(t.TempDir(), "help.yaml")
	w.must(os.WriteFile(script, []byte("hooks: {/: [{verb: dequeue, name: help, if: {from: agent}}, {verb: enqueue, name: help, unless: {from: agent}}]}"), 0o600))
	var accounts []v1.Account
	w.must(json.Unmarshal([]byte(w.do("beta-1", "accounts", "list", "-o", "json")), &accounts))
	w.do("beta-1", "applications", "add", "Help", "--account", accounts[0].ID, "--script", script)
	w.do("beta-1", "numbers", "add", help, "--application", "Help")
	w.awaitReplica("beta-1")
	near, remote := w.events("beta-1"), w.events("alpha-1")
	w.cut("beta", "alpha")
	w.cut("beta", "db")

	phone, err := w.Phone("beta")
	w.must(err)
	call := func(from string, nth int) participant {
		c, err := phone.Call(w.ctx, caller.Dial{To: w.process("beta-1").At(lab.SIPPort), Number: help, From: from, Tone: int(tone.Caller(nth))})
		w.must(err)
		w.stays++
		return participant{c, int(tone.Caller(nth))}
	}
	ann, told := call("ann", 0), []string{near()}
	agent := call("agent", 1)
	w.hear(ann, agent)
	var calls []v1.LiveCall
	w.must(json.Unmarshal([]byte(w.do("beta-1", "calls", "live", "--number", "ann", "-o", "json")), &calls))
	w.do("beta-1", "calls", "mute", calls[0].ID)
	w.deaf([]participant{agent}, []participant{ann})
	told = append(told, near())
	w.hangUp(ann)
	w.until("the agent is let go", func() bool { _, ended := agent.Ended(); return ended })

	w.heal("beta", "alpha")
	w.heal("beta", "db")
	if told = append(told, remote(), remote()); !slices.Equal(told, slices.Repeat([]string{"beta queue.entered", "beta queue.left"}, 2)) {
		t.Errorf("the two readers were told %q", told)
	}
	w.over()
}
