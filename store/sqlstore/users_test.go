package sqlstore

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/conclave-voice/conclave/store"
)

// Users from before the migration may not dial out, and the statements of the previous release do not change a granted right.
func TestSIPUsersOfThePreviousRelease(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		w := newWorld(t, openMigrated(t, dsn))
		exec := func(statement string, args ...any) {
			t.Helper()
			if _, err := w.s.write.ExecContext(t.Context(), statement, args...); err != nil {
				t.Fatal(err)
			}
		}
		expect := func(want store.SIPUser) {
			t.Helper()
			if got, err := w.s.SIPUser(t.Context(), want.Realm, want.Username); err != nil || got != want {
				t.Errorf("got %+v, %v; want %+v", got, err, want)
			}
		}
		u := store.SIPUser{Realm: "r", Username: "ann", AccountID: w.account.ID,
			HA1MD5: strings.Repeat("a", 32), HA1SHA256: strings.Repeat("b", 64)}
		exec("DELETE FROM goose_db_version WHERE version_id = 46")
		for _, column := range []string{"calls_out", "name", "number"} {
			exec("ALTER TABLE sip_user DROP COLUMN " + column)
		}
		exec("INSERT INTO sip_user (realm, username, account_id, ha1_md5, ha1_sha256) VALUES ($1, $2, $3, $4, $5)",
			u.Realm, u.Username, u.AccountID, u.HA1MD5, u.HA1SHA256)
		if err := w.s.Migrate(t.Context()); err != nil {
			t.Fatal(err)
		}
		expect(u)

		u.CallsOut, u.Name = true, "Ann Lee"
		if err := w.s.PutSIPUser(t.Context(), u); err != nil {
			t.Fatal(err)
		}
		u.HA1MD5 = strings.Repeat("c", 32)
		exec("UPDATE sip_user SET ha1_md5 = $1 WHERE realm = 'r' AND username = 'ann'", u.HA1MD5)
		expect(u)
	})
}

func TestAHostHasOnePBX(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		w := newWorld(t, openMigrated(t, dsn))
		for round := range 10 {
			at := store.PBXAddress{Host: fmt.Sprint("192.0.2.", 1+round), Port: 5060, Transport: "udp"}
			var users [2]store.SIPUser
			var errs [2]error
			var puts sync.WaitGroup
			for i, p := range []store.PBX{{Enabled: true, Address: at}, {Enabled: true, Second: at}} {
				users[i] = store.SIPUser{Realm: "r", Username: fmt.Sprintf("pbx%d-%d", round, i), AccountID: w.account.ID, PBX: p,
					HA1MD5: strings.Repeat("a", 32), HA1SHA256: strings.Repeat("b", 64)}
				puts.Go(func() { errs[i] = w.s.PutSIPUser(t.Context(), users[i]) })
			}
			puts.Wait()
			winner := slices.Index(errs[:], nil)
			if winner < 0 || !errors.Is(errs[1-winner], store.ErrConflict) {
				t.Fatalf("two users ask for one host: %v", errs)
			}
			renamed := users[winner]
			renamed.Username += "x"
			if err := w.s.RenameSIPUser(t.Context(), users[winner].Username, renamed); err != nil {
				t.Fatal(err)
			}
			if got, err := w.s.SIPUser(t.Context(), "r", renamed.Username); err != nil || got != renamed {
				t.Errorf("got %+v, %v; want %+v", got, err, renamed)
			}
		}
	})
}
