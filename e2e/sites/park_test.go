package sites

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// deskPhone registers a user's phone at a node, as soon as that knows the user.
func (w *world) deskPhone(user, at string, hz int) (line *caller.Line) {
	p := w.process(at)
	phone, err := w.Phone(p.Site)
	w.must(err)
	w.until(user+" has registered", func() bool {
		line, err = phone.Register(w.ctx, caller.Account{Server: p.At(lab.SIPPort), User: user, Password: "a long secret", Tone: hz})
		return err == nil
	})
	return line
}

// parkAt has one user call another, who parks the caller in the first slot.
func (w *world) parkAt(from, to *caller.Line) participant {
	ctx, cancel := context.WithTimeout(w.ctx, waitTimeout)
	defer cancel()
	parked := make(chan error, 1)
	go func() {
		c, err := to.Ringing(ctx)
		if err == nil {
			err = errors.Join(c.Answer(ctx), c.Transfer(ctx, "*701"))
		}
		parked <- err
	}()
	c, err := from.Call(ctx, to.Account().User)
	w.must(err, <-parked)
	return participant{c, from.Account().Tone}
}

func (w *world) retrieve(by *caller.Line) participant {
	c, err := by.Call(w.ctx, "*701")
	w.must(err)
	return participant{c, by.Account().Tone}
}

// A site without the others and without the database parks and retrieves. A slot that both sides fill gives up one call after the other.
func TestSlotIsFilledTwiceInACut(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 1, 1)
	users := filepath.Join(t.TempDir(), "users.csv")
	rows := "username,account,password\n"
	for _, name := range []string{"ann", "bob", "cat", "dan"} {
		rows += name + ",lab,a long secret\n"
	}
	w.must(os.WriteFile(users, []byte(rows), 0o600))
	w.do("alpha-1", "users", "import", users)
	hz := func(n int) int { return int(tone.Caller(n)) }
	ann, bob := w.deskPhone("ann", "alpha-1", hz(0)), w.deskPhone("bob", "alpha-1", hz(1))
	cat, dan := w.deskPhone("cat", "beta-1", hz(2)), w.deskPhone("dan", "beta-1", hz(3))

	w.awaitReplica("beta-1")
	w.must(w.Isolate("beta"))
	older := w.parkAt(ann, bob)
	newer := w.parkAt(cat, dan)
	retriever := w.retrieve(dan)
	w.hear(newer, retriever)
	w.must(retriever.Transfer(w.ctx, "*701"))

	w.must(w.Reconnect("beta"))
	lamp, err := dan.Subscribe(w.ctx, caller.DialogEvent, "ann")
	w.must(err, lamp.Await(w.ctx, caller.Lit)) // beta sees the calls of alpha again
	w.deaf([]participant{older, newer}, []participant{older, newer})
	near := w.retrieve(dan)
	w.hear(newer, near)
	remote := w.retrieve(w.deskPhone("bob", "beta-1", hz(1)))
	w.hear(older, remote)
	w.deaf([]participant{older, remote}, []participant{newer, near})
	w.hangUp(older, newer)
	w.stays = 2 + 3 + 3 // the calls, their times in the slot, and the retrievals
	w.over()
}
