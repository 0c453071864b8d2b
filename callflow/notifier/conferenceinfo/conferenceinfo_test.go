package conferenceinfo

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

var t0 = time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)

// The first document is full, and later ones carry each change once.
func TestEncoder(t *testing.T) {
	r, _ := roster.Start(t0, roster.Settings{})
	join := func(id store.ParticipantID, role store.Role, caller string) {
		if _, err := r.Join(t0, id, role, caller); err != nil {
			t.Fatal(err)
		}
	}
	join("one", store.RoleModerator, "+4989123")
	join("two", store.RoleSpeaker, `<anonymous> & "friends"`)
	teller := Encoder{Entity: "sip:1866@192.0.2.1;call=x"}
	c := Conference{ID: "c", Room: "Board", Roster: r, Most: 20, Viewer: "one"}
	tell := func(want ...string) {
		t.Helper()
		text := string(teller.Next(&c, false))
		for _, w := range want {
			if !strings.Contains(text, w) {
				t.Errorf("no %s in %s", w, text)
			}
		}
		if again := teller.Next(&c, false); again != nil {
			t.Errorf("told again: %s", again)
		}
		if len(want) == 0 && text != "" {
			t.Errorf("told %s", text)
		}
	}
	tell(`xmlns="urn:ietf:params:xml:ns:conference-info" entity="sip:1866@192.0.2.1;call=x" state="full" version="1"`, "<display-text>Board</display-text>",
		"<maximum-user-count>20<", "<user-count>2<", `<users state="full">`, `entity="sip:one@participant.invalid" state="full"><display-text>+4989123<`, "<entry>moderator<",
		"<status>connected</status>", "<when>2026-03-02T12:00:00Z</when>", "&lt;anonymous&gt; &amp; ")
	if _, err := r.SetMuted(t0, "two", true, roster.By{Participant: "one"}); err != nil {
		t.Fatal(err)
	}
	tell(`state="partial" version="2"><users state="partial"><user entity="sip:two@participant.invalid" state="full">`, "<status>muted-via-focus<", "<status>recvonly<")
	r.Leave(t0, "two", store.CauseHangup, roster.By{})
	tell(`version="3"><conference-state><user-count>1<`, `<user entity="sip:two@participant.invalid" state="deleted"></user>`)
	teller.Next(nil, true)
	tell(`state="full" version="4"`)
	c.ID = "elsewhere" // the conference has moved
	tell(`state="full" version="5"`)
	teller.Skip(1000)
	tell(`state="full" version="1001"`)
	teller.Skip(1000)
	tell()
}

// Of many participants the first are named, so that a document fits a datagram.
func TestManyUsers(t *testing.T) {
	r, _ := roster.Start(t0, roster.Settings{})
	for range 1000 {
		if _, err := r.Join(t0, store.NewParticipantID(), store.RoleSpeaker, "+49 89 123456789012"); err != nil {
			t.Fatal(err)
		}
	}
	teller := Encoder{Entity: "sip:1866@192.0.2.1"}
	text := string(teller.Next(&Conference{Room: strings.Repeat("Board", 51), Roster: r}, false))
	if !strings.Contains(text, "<user-count>1000<") || len(text) > 63000 {
		t.Errorf("%d bytes", len(text))
	}
}

func TestGuestsSeeNoNumbers(t *testing.T) {
	var now time.Time
	r, _ := roster.Start(now, roster.Settings{Moderated: true})
	r.Join(now, "ann", store.RoleSpeaker, "+4989000111")
	r.Join(now, "bob", store.RoleSpeaker, "+4989000222")
	check := func(viewer store.ParticipantID, want ...string) {
		t.Helper()
		var got []string
		for _, u := range describe(Conference{Roster: r, Viewer: viewer}).Users.List {
			got = append(got, u.Text)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q sees %q, want %q", viewer, got, want)
		}
	}
	check("ann", "+4989000111")
	r.Join(now, "host", store.RoleModerator, "+4989000333")
	check("ann", "+4989000111", "***222", "***333")
	check("host", "+4989000111", "+4989000222", "+4989000333")
	check("", "***111", "***222", "***333")

	r.SetLobby(now, true, roster.By{Participant: "host"})
	r.Join(now, "eve", store.RoleSpeaker, "Eve")
	check("eve", "Eve")
	check("ann", "+4989000111", "***222", "***333")
	check("host", "+4989000111", "+4989000222", "+4989000333", "Eve")
}
