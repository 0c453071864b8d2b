package custody

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/conclave-voice/conclave/cluster/envelope"
	"github.com/conclave-voice/conclave/cluster/registry"
)

// An idle call's state follows key rotations, so that a node with only the latest key can take it over.
func TestStatesAreSealedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, "a", "b")
		a, b := s.nodes["a"], s.nodes["b"]
		a.run()
		a.custody.Keep("call", []byte("access code"))
		time.Sleep(2 * scanInterval)
		synctest.Wait()
		if d, found := s.stored("call"); !found || strings.Contains(string(d.State), "access code") {
			t.Errorf("the site has %q", d.State)
		}
		s.secret.Add(1)
		time.Sleep(5 * scanInterval)
		a.stop()
		if a.puts.Load() != 2 {
			t.Errorf("%d puts, want one for each change", a.puts.Load())
		}
		b.custody.config.Sealer = envelope.New(s.secrets) // it has restarted
		b.run()
		s.do(registry.NodeGone{Instance: a.self})
		time.Sleep(scanInterval)
		b.stop()
		if b.has["call"] != "access code" {
			t.Errorf("taken over as %q", b.has["call"])
		}
	})
}
