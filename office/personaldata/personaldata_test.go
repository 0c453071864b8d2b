package personaldata

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store/personal"
)

func TestEveryTableIsClassified(t *testing.T) {
	// These are in memory only, and describe phones that are in use.
	known := []string{"subscription", "presence.registration", "presence.announcement", "presence.publication"}
	for _, table := range tables {
		known = append(known, table.name)
	}
	var declared []string
	root, declaration := os.DirFS("../.."), regexp.MustCompile(`officestate\.NewTable\[.*?, "?([^",]+)`)
	err := fs.WalkDir(root, ".", func(path string, _ fs.DirEntry, err error) error {
		if !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := fs.ReadFile(root, path)
		for _, match := range declaration.FindAllSubmatch(source, -1) {
			declared = append(declared, string(match[1]))
		}
		return err
	})
	slices.Sort(known)
	slices.Sort(declared)
	if declared = slices.Compact(declared); err != nil || !slices.Equal(known, declared) {
		t.Errorf("erasures know the tables\n%v\nbut there are\n%v\n%v", known, declared, err)
	}
}

func TestErasure(t *testing.T) {
	clock, salt := clockwork.NewFakeClock(), personal.Salt("salt")
	number, err := salt.Number(telephone.Country{}, "+4930123456")
	if err != nil {
		t.Fatal(err)
	}
	message := func(from string, after time.Duration) mailbox.Message {
		return mailbox.Message{From: mailbox.Caller{Number: from}, To: "bob", At: clock.Now().Add(after)}
	}
	for name, subject := range map[string]personal.Subject{"number": number, "removed": salt.User("c", "", "bob"),
		"moved": salt.User("d", "k1", "robert"), "namesake": salt.User("d", "", "bob"), "customer": {Kind: personal.Customer, Customer: "c"}} {
		state, err := officestate.Open(officestate.Config{Clock: clock, Logger: hclog.NewNullLogger()})
		if err != nil {
			t.Fatal(err)
		}
		var checks []func()
		put := func(kind, owner, id string, value any, erasedBy string) {
			table, key := officestate.NewTable[any](state, kind, officestate.Durable), officestate.Key{Customer: "c", Owner: owner, ID: id}
			if err := table.Put(key, value, time.Time{}); err != nil {
				t.Fatal(err)
			}
			checks = append(checks, func() {
				if _, kept := table.Get(key); kept == slices.Contains(strings.Fields(erasedBy), name) {
					t.Errorf("%s: %s %v is kept: %v", name, kind, key, kept)
				}
			})
		}
		put(recipients, "k1", "", "bob", "removed moved customer")
		put("mailbox.pin", "k1", "", "hash", "removed moved customer")
		put(voiceMessages, "k1", "m1", message("+4930123456", 0), "number removed moved customer")
		put("mailbox.text", "k1", "m1", "Hello", "number removed moved customer")
		put(voiceMessages, "k1", "m2", message("+49301234567", 0), "removed moved customer")
		put(voiceMessages, "k1", "m3", message("+4930123456", time.Second), "")
		put("forwarding", "k2", "busy", map[string]string{"To": "0049 30 123456"}, "number customer")
		put("last-dialled", "k2", "", "bob", "removed customer")
		put("message", "k2", "1", map[string]any{"Body": map[string][]byte{"Data": []byte("bob has +4930123456")}}, "number customer")
		if _, err := Holder(state)(personal.NewSet(personal.Tombstone{Subject: subject, Until: clock.Now()}), false); err != nil {
			t.Fatal(err)
		}
		for _, check := range checks {
			check()
		}
	}
}
