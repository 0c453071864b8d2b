package replica

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// renameAndAddToken makes a user "anna" with the password "1", and a token, which the replica lacks.
func (w *world) renameAndAddToken() {
	w.clock.Advance(time.Second)
	w.user.Username, w.user.Extension = "anna", "101"
	w.user.HA1MD5, w.user.HA1SHA256 = strings.Repeat("1", 32), strings.Repeat("1", 64)
	w.must(w.source.RenameSIPUser(w.Context(), "ann", w.user))
	w.token.ID, w.token.Name, w.token.Hash = store.NewTokenID(), "new", strings.Repeat("1", 64)
	w.must(w.source.CreateToken(w.Context(), w.token))
}

// accepts checks that a reader accepts both the password "1" and the token, or refuses both.
func (w *world) accepts(r *Reader, want bool) {
	w.Helper()
	u, err := r.SIPUser(w.Context(), "r", "anna")
	if !store.Answered(err) || strings.HasPrefix(u.HA1MD5, "1") != want {
		w.Errorf("the user has the digest %q, %v; want it accepted: %v", u.HA1MD5, err, want)
	}
	_, err = r.TokenByHash(w.Context(), w.token.Hash)
	if !store.Answered(err) || (err == nil) != want {
		w.Errorf("the token: %v; want it accepted: %v", err, want)
	}
}

func TestAnOutageDoesNotTakeBackWhatTheDatabaseHasAnswered(t *testing.T) {
	w, ctx, g := newWorld(t), t.Context(), &guard{}
	r := w.learning()
	reader := NewReader(w.source, r, g).Preferring(func() bool { return true })
	w.renameAndAddToken()
	queue := store.Group{ID: store.NewGroupID(), CustomerID: w.room.CustomerID, AccountID: w.user.AccountID, Name: "sales", CreatedAt: began,
		GroupSettings: store.GroupSettings{Kind: store.GroupQueue, Strategy: store.RingAll}}
	w.must(w.source.PutGroup(ctx, queue))
	for _, g.unavailable = range []bool{false, true} {
		w.accepts(reader, true)
		_, extension := reader.SIPUserByExtension(ctx, queue.CustomerID, "101")
		_, group := reader.Group(ctx, queue.CustomerID, string(queue.ID))
		w.must(errors.Join(extension, group))
		r.Hold() // as after a restore
	}

	w.setPassword("2")
	w.must(w.source.DeleteToken(ctx, w.token.ID))
	w.accepts(reader, false)
	w.must(w.source.DeleteSIPUser(ctx, "r", "anna"))
	if _, err := reader.SIPUser(ctx, "r", "anna"); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("a removed user: %v", err)
	}
}

// The node gets no revisions.
func TestAKeptAnswerYieldsToARevocation(t *testing.T) {
	for _, seenBy := range []string{"a query", "a later refresh", "a refresh that has failed halfway"} {
		t.Run(seenBy, func(t *testing.T) {
			w, ctx := newWorld(t), t.Context()
			r := w.open()
			w.must(r.Refresh(ctx))
			online, offline := NewReader(w.source, r, &guard{}), NewReader(w.source, r, &guard{unavailable: true})
			copyChanges := func() {
				_, err := r.changes(ctx, began, w.clock.Now(), time.Minute)
				w.must(err)
			}
			see := func() { w.accepts(online, false) }
			w.renameAndAddToken()
			switch seenBy {
			case "a later refresh":
				see = func() { w.must(r.Refresh(ctx)) }
			case "a refresh that has failed halfway":
				copyChanges()
				see = copyChanges
			}
			w.accepts(online, true)
			w.accepts(offline, true)
			w.must(w.source.DeleteSIPUser(ctx, "r", "anna"))
			w.must(w.source.DeleteToken(ctx, w.token.ID))
			w.clock.Advance(time.Second)
			see()
			w.accepts(offline, false)
		})
	}
}

// doubter reads a store that may have gone back in time.
type doubter struct{}

func (doubter) Do(ctx context.Context, ask func(context.Context) error) error {
	_ = ask(ctx)
	return errUnavailable
}

func TestAnUnconfirmedAnswerIsNotKept(t *testing.T) {
	w := newWorld(t)
	r := w.learning()
	w.renameAndAddToken()
	w.accepts(NewReader(w.source, r, doubter{}), false)
	w.accepts(NewReader(w.source, r, &guard{unavailable: true}), false)
}

func TestNewerAnswersAreOrderedAndBounded(t *testing.T) {
	n, later := newerAnswers{answers: map[query]newerAnswer{}}, began.Add(time.Second)
	n.forget(began)
	n.keep(query{kind: "slower than a refresh"}, answer{}, began)
	n.keep(query{kind: "guessed"}, answer{err: store.ErrNotFound}, later)
	if len(n.answers) != 0 {
		t.Errorf("kept %v", n.answers)
	}
	for i := range maxNewer + 1 {
		n.keep(query{kind: strconv.Itoa(i)}, answer{}, later)
	}
	removed := query{kind: "0"}
	n.keep(removed, answer{err: store.ErrNotFound}, later.Add(time.Second))
	n.keep(removed, answer{}, later)
	if a, _ := n.find(removed); a.err == nil || len(n.answers) != maxNewer {
		t.Errorf("%d answers; the removed row: %v", len(n.answers), a.err)
	}
}
