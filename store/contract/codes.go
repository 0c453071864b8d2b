package contract

import (
	"context"
	"errors"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/conclave-voice/conclave/store"
)

var codeTests = []test{
	{"ACodeIdentifiesRoomAndRole", testCodes},
	{"RandomCodesNeverCollide", testRandomCodes},
	{"OneOfManyGetsACode", testCodeRace},
	{"CustomersGuessFewCodes", testGuesses},
	{"ManyRoomsOnOneNumber", testManyRooms},
}

func testCodes(f *fixture) {
	ctx := f.Context()
	a := f.createRoom(f.room("a", "987654", "000000"))
	for code, role := range map[string]store.Role{"987654": store.RoleModerator, "000000": store.RoleSpeaker} {
		m, err := f.s.RoomByCode(ctx, "space", code)
		f.equal(m, err, store.CodeMatch{Room: a, Role: role})
	}
	for _, wrong := range []struct{ space, code string }{{"elsewhere", "987654"}, {"space", "98765"}, {"space", ""}, {"space", "\xff\x00"}} {
		_, err := f.s.RoomByCode(ctx, wrong.space, wrong.code)
		f.is(err, store.ErrNotFound)
	}
	// A code that is taken: the error says where, and neither whose nor which.
	for _, r := range []store.Room{f.room("b", "000000", "555555"), f.room("b", "555555", "987654")} {
		_, err := f.s.CreateRoom(ctx, r, 6)
		f.is(err, store.ErrConflict)
		if err != nil && (!strings.Contains(err.Error(), `"space"`) || strings.Contains(err.Error(), string(a.ID)) || strings.Contains(err.Error(), "987654")) {
			f.Error(err)
		}
	}
	_, err := f.s.RoomByCode(ctx, "space", "555555") // nothing was left behind
	f.is(err, store.ErrNotFound)
	elsewhere := f.room("c", "987654", "123456")
	elsewhere.CodeSpace = "elsewhere"
	f.createRoom(elsewhere)
	// Freed codes can be taken again.
	f.must(f.s.DeleteRoom(ctx, everything, a.ID))
	f.createRoom(f.room("d", "000000", "987654"))
	// One code given, one random.
	if r := f.createRoom(f.room("e", "1111", "")); r.HostCode != "1111" || len(r.GuestCode) != 6 {
		f.Errorf("%+v", r)
	}
}

// A space of 10,000 codes, tried in parallel: no code is given twice.
func testRandomCodes(f *fixture) {
	var mu sync.Mutex
	seen := map[string]bool{}
	parallel(64, func(i int) {
		kept, err := f.s.CreateRoom(f.Context(), f.room(name("parallel", i), "", ""), 4)
		mu.Lock()
		defer mu.Unlock()
		for _, code := range []string{kept.HostCode, kept.GuestCode} {
			if err != nil || len(code) != 4 || seen[code] {
				f.Errorf("code %q, given before: %v, %v", code, seen[code], err)
			}
			seen[code] = true
		}
	})
}

func testCodeRace(f *fixture) {
	got := f.race(16, store.ErrConflict, func(i int) error {
		return failure(f.s.CreateRoom(f.Context(), f.room(name("room", i), "424242", ""), 6))
	})
	rooms, err := f.s.ListRooms(f.Context(), f.own, store.Page{})
	if got != 1 || err != nil || len(rooms) != 1 {
		f.Errorf("%d got the code, %d rooms, %v", got, len(rooms), err)
	}
	// The same room, created by many at once, is one room.
	r := f.room("same", "", "")
	made := make([]store.Room, 16)
	parallel(len(made), func(i int) {
		var err error
		if made[i], err = f.s.CreateRoom(f.Context(), r, 6); err != nil {
			f.Error(err)
		}
	})
	for _, m := range made {
		f.equal(m, nil, made[0])
	}
}

// testManyRooms makes 1,000 rooms with codes of 6 digits, of which some are drawn twice, or as many
// as CONCLAVE_TEST_ROOMS says, with 8 digits: 100,000 take 14 s on SQLite and 54 s on PostgreSQL,
// on two cores without the race detector.
func testManyRooms(f *fixture) {
	const batch = 1000
	batches, digits := 1, 6
	if n, err := strconv.Atoi(os.Getenv("CONCLAVE_TEST_ROOMS")); err == nil {
		batches, digits = (n+batch-1)/batch, 8
	}
	began := time.Now()
	for b := range batches {
		_, err := f.s.Once(f.Context(), name("many", b), func(ctx context.Context, tx store.Store) error {
			for i := range batch {
				if _, err := tx.CreateRoom(ctx, f.room(name("room", i), "", ""), digits); err != nil {
					return err
				}
			}
			return nil
		})
		f.must(err)
	}
	f.Logf("%d rooms made in %v", batches*batch, time.Since(began).Round(time.Millisecond))
	codes, total := map[string]bool{}, 0
	for page := (store.Page{Limit: batch}); ; {
		rooms, err := f.s.ListRooms(f.Context(), everything, page)
		f.must(err)
		for _, r := range rooms {
			codes[r.HostCode], codes[r.GuestCode] = true, true
			page.After = string(r.ID)
		}
		total += len(rooms)
		if len(rooms) < batch {
			break
		}
	}
	if total != batches*batch || len(codes) != 2*total {
		f.Errorf("%d rooms with %d codes", total, len(codes))
	}
}

// testGuesses has a customer try codes of another in parallel.
func testGuesses(f *fixture) {
	ctx := f.Context()
	f.must(f.s.CreateAccessNumber(ctx, number("18665552637"))) // leads to everybody's rooms
	for i := range 16 {
		f.createRoom(f.room("theirs", name("", 1000+i)[1:], ""))
	}
	guesser, _, _ := f.tenant("two", 0)
	own := store.Scope{CustomerID: guesser.ID}
	try := func(s store.Scope, code string, at time.Time) error {
		r := f.room("new", code, "")
		r.CustomerID = s.CustomerID
		return f.s.ChooseCodes(ctx, s, r, at)
	}
	f.must(try(own, "5555", t0))
	var told atomic.Int64
	parallel(16, func(i int) {
		switch err := try(own, name("", 1000+i)[1:], t0); {
		case errors.Is(err, store.ErrConflict):
			told.Add(1)
		case !errors.Is(err, store.ErrRandomOnly):
			f.Error(err)
		}
	})
	if told.Load() != store.MaxGuesses {
		f.Errorf("%d codes were found, want %d", told.Load(), store.MaxGuesses)
	}
	f.is(try(own, "5555", t0.Add(store.GuessTime-time.Second)), store.ErrRandomOnly)
	f.must(try(own, "5555", t0.Add(store.GuessTime)))
	f.must(try(everything, "1000", t0))
	f.must(try(f.own, "5555", t0))
	f.is(try(f.own, "1000", t0), store.ErrConflict)
}
