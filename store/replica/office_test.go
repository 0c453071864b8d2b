package replica

import (
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestOfficesWithoutTheStore(t *testing.T) {
	w := newWorld(t)
	ctx, customer, r := t.Context(), w.room.CustomerID, w.open()
	reader := NewReader(w.source, r, &guard{unavailable: true})
	w.must(r.Refresh(ctx))
	// The second round moves the extension between two users in one refresh.
	for _, extensions := range [][2]string{{"101", ""}, {"", "101"}} {
		ann, abe := w.user, w.user
		abe.Username = "abe"
		ann.Extension, abe.Extension = extensions[0], extensions[1]
		w.must(w.source.PutSIPUser(ctx, ann))
		w.must(w.source.PutSIPUser(ctx, abe))
		want, err := w.source.SIPUserByExtension(ctx, customer, "101")
		w.must(err)
		_, err = w.source.EditOffice(ctx, customer, func(o *store.Office) error {
			o.SpeedDials = map[string]string{"1": want.Username}
			return nil
		})
		w.must(err)
		w.must(r.Refresh(ctx))
		if got, err := reader.SIPUserByExtension(ctx, customer, "101"); err != nil || got != want {
			t.Errorf("extension 101: %+v, %v; want %+v", got, err, want)
		}
		if got, err := reader.Office(ctx, customer); err != nil || got.SpeedDials["1"] != want.Username {
			t.Errorf("office: %+v, %v", got, err)
		}
	}
}
