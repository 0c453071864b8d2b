package signaling

import "testing"

// RFC 3891 section 3, whether or not the caller requires the extension.
func TestReplaces(t *testing.T) {
	h := newAnswering()
	e := serve(t, Config{}, h)
	there := newPeer(t, address0(e, "udp"))
	there.call()
	d := wait(t, h.dialogs, "the dialog")
	dialog := there.callID + " ;to-tag=" + d.ID() + ";from-tag=" + there.tag
	for _, c := range []struct {
		name, replaces string
		want           int
	}{
		{"unknown", "x@y;to-tag=1;from-tag=2", 481},
		{"another caller's tag", there.callID + ";to-tag=" + d.ID() + ";from-tag=2", 481},
		{"no tags", there.callID, 481},
		{"answered, but only an early one is meant", dialog + ";early-only", 486},
		{"answered", dialog, 403},
		{"two", dialog + ", " + dialog, 400},
	} {
		for _, require := range []string{"X: y", "Require: replaces"} {
			p := newPeer(t, address0(e, "udp"))
			p.ask("INVITE", testOffer, "Replaces: "+c.replaces, require)
			if m := p.expect("INVITE", c.want); c.want != 486 && !m.has("warning") {
				t.Errorf("%s: no reason is given", c.name)
			}
			p.ack("")
		}
	}
	there.bye() // it has not been touched
}

// RFC 4028 section 9: 422 is for who understands it.
func TestShortSessionIntervals(t *testing.T) {
	for _, c := range []struct {
		name    string
		headers []field
		refused bool
	}{
		{"none", []field{{"supported", "timer"}}, false},
		{"long enough", []field{{"supported", "timer"}, {"session-expires", "90"}}, false},
		{"too short", []field{{"supported", "100rel, timer"}, {"session-expires", "89;refresher=uac"}}, true},
		{"too short, and timers are required", []field{{"require", "timer"}, {"session-expires", "89"}}, true},
		{"nothing", []field{{"supported", "timer"}, {"session-expires", "0"}}, true},
		{"too short, put in by a proxy", []field{{"session-expires", "30"}}, false},
	} {
		bad := checkSessionInterval(&message{fields: c.headers}, minimumMinSE)
		if (bad != nil) != c.refused {
			t.Errorf("%s: refused with %v", c.name, bad)
		}
		if bad != nil && (bad.status != 422 || bad.extra[0] != Header{"Min-SE", "90"}) {
			t.Errorf("%s: %d with %v", c.name, bad.status, bad.extra)
		}
	}
}
