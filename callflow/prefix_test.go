package callflow

import (
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

func TestOnlyTheDialledColleagueAnswersByIntercom(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	key := signaling.Header{Name: "Call-Info", Value: "<sip:pbx>;answer-after=0"}
	calls := func(name string, want bool, from *station, number string, headers ...signaling.Header) {
		t.Helper()
		dialog, status := from.dial(o.ctx, signaling.DialRequest{
			Target: o.atNode(number), From: signaling.Party{User: from.name}, Credentials: from.credentials(), Headers: headers,
		})
		if status != 200 {
			t.Fatalf("%s: %d", name, status)
		}
		if got := o.next(o.atBob).header("Call-Info"); strings.Contains(strings.Join(got, ""), "answer-after=0") != want {
			t.Errorf("%s: Call-Info %q", name, got)
		}
		o.must(dialog.Hangup(o.ctx, signaling.Reason{}))
		o.nothingLeft()
	}
	calls("not allowed", false, o.cat, "bob", key)
	o.editOffice(func(s *store.Office) { s.Intercom = true })
	calls("by the key", true, o.cat, "bob", key)
	calls("by the code", true, o.cat, "*80bob")
	calls("ordinary", false, o.cat, "bob")
	calls("anonymous", false, o.cat, "*80bob", signaling.Header{Name: "Privacy", Value: "id"})
	calls("from outside", false, o.eve, bobsNumber, key)
	o.addDan(t).redirectTo(o.atNode("bob"))
	calls("redirected", false, o.cat, "*80dan")
	o.forwards("dan", dialplan.ForwardAlways, "bob")
	calls("forwarded", false, o.cat, "*80dan")
}

func TestCodeHidesTheNumberForOneCallAndItsRedial(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	for _, c := range [][3]string{
		{"*67" + personNumber, "carrier", "Anonymous anonymous"}, {"*66", "carrier", "Anonymous anonymous"},
		{"*67" + theirNumber, "theirs", "anonymous via +" + theirNumber}, {"*67cat", "cat", "anonymous"}, {"cat", "cat", "Bob bob"},
	} {
		if _, status := o.bob.dials(o.ctx, c[0]); status != 200 {
			t.Fatalf("%s: %d", c[0], status)
		}
		o.arrives(o.calls, c[1], c[2], "")
	}
}
