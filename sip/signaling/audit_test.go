package signaling

import (
	"strings"
	"testing"
)

func TestAudit(t *testing.T) {
	type exchange struct {
		method string
		status int // 0: no response
	}
	for name, c := range map[string]struct {
		updates, inDoubt bool
		contested        bool
		exchanges        []exchange
		proves           bool
	}{
		"a phone accepts a re-INVITE":    {exchanges: []exchange{{"INVITE", 200}}, proves: true},
		"a phone refuses the offer":      {exchanges: []exchange{{"INVITE", 488}}, proves: true},
		"a phone has restarted":          {exchanges: []exchange{{"INVITE", 481}}},
		"it takes it for a new call":     {exchanges: []exchange{{"INVITE", 486}, {"INFO", 481}}},
		"it also lacks INFO":             {exchanges: []exchange{{"INVITE", 486}, {"INFO", 501}}},
		"a proxy times out":              {exchanges: []exchange{{"INVITE", 408}}},
		"a proxy has lost the flow":      {exchanges: []exchange{{"INVITE", 477}}},
		"another node has the call":      {exchanges: []exchange{{"INVITE", 500}, {"INFO", 500}}},
		"a phone declines re-INVITEs":    {exchanges: []exchange{{"INVITE", 603}, {"INFO", 200}}, proves: true},
		"a phone fails at re-INVITEs":    {exchanges: []exchange{{"INVITE", 500}, {"INFO", 200}}, proves: true},
		"a phone ignores re-INVITEs":     {exchanges: []exchange{{"INVITE", 0}, {"INFO", 200}}, proves: true},
		"a phone accepts an UPDATE":      {updates: true, exchanges: []exchange{{"UPDATE", 200}}, proves: true},
		"no re-INVITE follows a 481":     {updates: true, exchanges: []exchange{{"UPDATE", 481}}},
		"a phone refuses the UPDATE":     {updates: true, exchanges: []exchange{{"UPDATE", 501}, {"INVITE", 200}}, proves: true},
		"a phone ignores the UPDATE":     {updates: true, exchanges: []exchange{{"UPDATE", 0}, {"INVITE", 200}}, proves: true},
		"a call in doubt is still here":  {updates: true, inDoubt: true, exchanges: []exchange{{"INFO", 415}}, proves: true},
		"a contested call is still here": {contested: true, exchanges: []exchange{{"INFO", 200}}, proves: true},
		"a call in doubt has moved":      {inDoubt: true, exchanges: []exchange{{"INFO", 500}}},
		"a call in doubt has lost a hop": {inDoubt: true, exchanges: []exchange{{"INFO", 503}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newAnswering()
			p := newPeer(t, address0(serve(t, Config{}, h), "udp"))
			p.call()
			d := wait(t, h.dialogs, "the dialog")
			d.mu.Lock()
			d.state.PeerUpdates = c.updates
			d.mu.Unlock()
			d.WithholdBye(func() bool { return c.inDoubt })
			inForce, result := string(d.State().LocalSDP), make(chan error, 1)
			go func() { result <- d.Audit(t.Context(), c.contested) }()
			for _, e := range c.exchanges {
				request := p.expectRequest(e.method)
				if tagOf(request.get("to")) != p.tag || request.get("call-id") != p.callID {
					t.Errorf("the %s is outside the dialog: %v", e.method, request.fields)
				}
				answer := ""
				if e.method == "INVITE" {
					if answer = testOffer; strings.TrimSpace(string(request.body)) != strings.TrimSpace(inForce) {
						t.Errorf("the offer is %q, want the description in force, %q", request.body, inForce)
					}
				}
				if e.status != 0 {
					p.respond(request, e.status, answer)
				}
			}
			if err := wait(t, result, "the result"); (err == nil) != c.proves {
				t.Errorf("the result is %v, want a proof: %v", err, c.proves)
			}
			select {
			case <-d.Done():
				t.Error("the audit has ended the dialog")
			default:
			}
			p.bye()
		})
	}
}
