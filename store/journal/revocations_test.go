package journal

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

func TestARevocationOutlivesTheRestOfItsChange(t *testing.T) {
	t.Parallel()
	for name, meanwhile := range map[string]func(*store.SIPUser){
		"its field was changed again": func(u *store.SIPUser) { u.Extension = "103" },
		"its extension was taken":     func(u *store.SIPUser) { u.Username, u.Extension, u.Devices = "bob", "102", "" },
	} {
		t.Run(name, func(t *testing.T) {
			a, b := revising(t)
			devices := []store.Device{
				{ID: "1", Name: "Desk", Vendor: store.Snom, Credential: store.DeviceCredential{Tag: "kept"}},
				{ID: "2", Name: "Home", Vendor: store.Snom, Credential: store.DeviceCredential{Tag: "stolen"}},
			}
			ann := store.SIPUser{Realm: "r", Username: "ann", AccountID: a.account.ID, Extension: "101", Devices: store.DevicesOf(devices),
				HA1MD5: strings.Repeat("0", 32), HA1SHA256: strings.Repeat("0", 64)}
			a.must(a.Store.PutSIPUser(t.Context(), ann))
			goBack, lost, other := a.dump(), ann, ann
			lost.Extension, lost.Devices = "102", store.DevicesOf(devices[:1])
			a.must(a.Store.PutSIPUser(t.Context(), lost))
			a.stop()
			b.stop()
			a.must(goBack())
			direct, err := sqlstore.Open(t.Context(), a.dsn)
			a.must(err)
			meanwhile(&other)
			a.must(errors.Join(direct.PutSIPUser(t.Context(), other), direct.Close()))
			b.open()
			b.run()
			b.watermarked()
			got, err := b.Store.SIPUser(t.Context(), "r", "ann")
			if err != nil || got.Extension == "102" || !slices.Equal(got.Devices.Tags(), []store.DeviceTag{"kept"}) {
				t.Errorf("%+v, %v", got, err)
			}
			if stats := b.journal.Stats(); stats.DeadLetters != 1 {
				t.Errorf("%+v", stats)
			}
		})
	}
}
