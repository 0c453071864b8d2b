package apitest

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// A customer who probes a shared code space learns five codes of others, even with concurrent requests to several nodes. Other customers
// and other operations are unaffected.
func TestCustomersDoNotLearnTheCodesOfOthers(t *testing.T) {
	f := newFixture(t, false)
	f.must(f.store.CreateAccessNumber(t.Context(), store.AccessNumber{ID: store.NewAccessNumberID(), Number: "18000", Application: store.ApplicationConference, CodeSpace: "shared"}))
	room := func(account, space, code string) string {
		return fmt.Sprintf(`{"account":%q,"name":"x","codeSpace":%q,"hostCode":%q}`, "account "+account, space, code)
	}
	const rooms = "/api/v1/rooms"
	want := func(token, method, path, body string, want int) string {
		t.Helper()
		status, text := f.ask(token, method, path, body)
		if status != want {
			t.Errorf("%s: %s %s: %d %s, want %d", token, method, body, status, text, want)
		}
		return text
	}
	const others = 12
	for i := range others {
		want("customer", http.MethodPost, rooms, room("one", "shared", fmt.Sprint(7000+i)), http.StatusCreated)
	}
	own := put[v1.Room](f, http.StatusCreated, http.MethodPost, rooms, room("two", "shared", "8000"))
	want("other", http.MethodPost, rooms, room("two", "shared", "8000"), http.StatusConflict) // its own code reveals nothing
	for range store.MaxGuesses + 1 {                                                          // a retry reveals nothing more
		want("other", http.MethodPost, rooms, room("two", "shared", "7000"), http.StatusConflict)
	}

	second := *f
	second.server = httptest.NewServer(api.New(f.config))
	defer second.server.Close()
	var all sync.WaitGroup
	var mu sync.Mutex
	told := map[int]int{}
	for i := range others - 1 {
		node := []*fixture{f, &second}[i%2]
		all.Go(func() {
			status, _ := node.ask("other", http.MethodPost, rooms, room("two", "shared", fmt.Sprint(7001+i)))
			mu.Lock()
			defer mu.Unlock()
			told[status]++
		})
	}
	all.Wait()
	if told[http.StatusConflict] != store.MaxGuesses-1 || told[http.StatusTooManyRequests] != others-store.MaxGuesses {
		t.Errorf("the customer was told %v", told)
	}

	// From now on free and taken codes get the same response, which says when that ends.
	path := rooms + "/" + own.ID
	taken, free := want("other", http.MethodPost, rooms, room("two", "shared", "7000"), http.StatusTooManyRequests), want("other", http.MethodPost, rooms, room("two", "shared", "9999"), http.StatusTooManyRequests)
	if taken != free || !strings.Contains(free, f.clock.Now().Add(store.GuessTime+time.Second).UTC().Truncate(time.Second).Format(time.RFC3339)) || !strings.Contains(free, "random") {
		t.Errorf("%s\n%s", taken, free)
	}
	want("other", http.MethodPatch, path, `{"guestCode":"7001"}`, http.StatusTooManyRequests)
	// Other edits still work.
	want("other", http.MethodPatch, path, `{"name":"renamed","hostCode":"8000"}`, http.StatusOK)
	want("other", http.MethodPatch, path, fmt.Sprintf(`{"hostCode":%q,"guestCode":"8000"}`, own.GuestCode), http.StatusOK)
	want("other", http.MethodPost, rooms, room("two", "shared", "8000"), http.StatusConflict)
	want("other", http.MethodPost, rooms, `{"account":"account two","name":"x","codeSpace":"shared"}`, http.StatusCreated)
	want("other", http.MethodPost, rooms, room("two", "shared", "random"), http.StatusCreated)
	want("other", http.MethodPost, rooms, room("two", "space two", "9999"), http.StatusCreated)
	want("customer", http.MethodPost, rooms, room("one", "shared", "9998"), http.StatusCreated)
	want("operator", http.MethodPost, rooms, room("two", "shared", "7002"), http.StatusConflict)
	want("operator", http.MethodPost, rooms, room("two", "shared", "9997"), http.StatusCreated)
	if changed := put[v1.Room](f, http.StatusOK, http.MethodPatch, path, `{"guestCode":"random"}`); len(changed.GuestCode) != 6 || changed.HostCode != own.GuestCode {
		t.Errorf("%+v", changed)
	}

	f.clock.Advance(store.GuessTime)
	want("other", http.MethodPost, rooms, room("two", "shared", "9996"), http.StatusCreated)
	want("other", http.MethodPost, rooms, room("two", "shared", "7003"), http.StatusConflict)
}
