package callflow

import (
	"testing"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
)

func TestIntercomIsNotPassedOn(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	begin := func(t *testing.T, allowed bool) (f *firm, bob, cat *firmLine) {
		t.Parallel()
		f = newFirm(t)
		_, err := f.store.EditOffice(f.ctx, f.room.CustomerID, func(s *store.Office) error { s.Intercom = allowed; return nil })
		f.must(err)
		bob, cat = f.line("bob"), f.line("cat")
		number, unregister := cat.expect()
		defer unregister()
		answered := bob.dial(number, signaling.Header{Name: "Answer-Mode", Value: "Auto"})
		cat.awaitRing()
		cat.lift()
		f.must(<-answered)
		bob.talksTo(cat)
		return f, bob, cat
	}
	transfers := func(by, to *firmLine) {
		number, _ := to.expect()
		statuses := by.refer(number + "@example.com")
		to.awaitRing()
		to.lift()
		by.notified(statuses, 200)
	}
	t.Run("only the callee may transfer", func(t *testing.T) {
		f, bob, cat := begin(t, true)
		bob.notified(bob.refer(personNumber+"@example.com"), 403)
		ann := f.line("ann")
		transfers(cat, ann)
		bob.talksTo(ann)
		transfers(bob, f.line(""))
	})
	t.Run("a caller who was announced rings", func(t *testing.T) {
		f, intercom, cat := begin(t, true)
		bob, caller, again := f.line("bob"), f.line(""), f.line("cat")
		bob.connect(caller, false)
		intercom.notified(intercom.refer(bob.replaces()), 403)
		again.expect()
		statuses := bob.refer(intercom.replaces())
		cat.awaitBye()
		again.awaitRing()
		again.lift()
		bob.notified(statuses, 200)
		caller.talksTo(again)
	})
	t.Run("the key makes an ordinary call where intercom is off", func(t *testing.T) {
		f, bob, _ := begin(t, false)
		transfers(bob, f.line(""))
	})
}
