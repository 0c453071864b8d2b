package sqlstore

import (
	"testing"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/populate"
)

// The benchmarks' data is as a node would have written it.
func TestPopulatedStore(t *testing.T) {
	onEach(t, func(t *testing.T, dsn string) {
		const rooms = 20
		populate.Fill(t, dsn, rooms)
		s, ctx := openMigrated(t, dsn), t.Context()
		if audit, err := s.Audit(ctx); err != nil || len(audit.Wrong) > 0 || audit.Accounts != rooms {
			t.Errorf("%+v, %v", audit, err)
		}
		m, err := s.RoomByCode(ctx, "space", populate.HostCode(7))
		if err != nil || m.Role != store.RoleModerator || m.Room.ID != store.RoomID(populate.ID(populate.Room, 7)) || m.Room.Name != populate.Name(populate.Room, 7) {
			t.Errorf("%+v, %v", m, err)
		}
		a, err := s.AccountByName(ctx, store.Scope{}, populate.Name(populate.Account, 7))
		if err != nil || a.ID != m.Room.AccountID {
			t.Errorf("%+v, %v", a, err)
		}
		if r, err := s.RateFor(ctx, a, store.ServiceConferencing, populate.Number(7), t0); err != nil || r.Prefix != populate.Number(7) {
			t.Errorf("%+v, %v", r, err)
		}
		if n, err := s.AccessNumberByNumber(ctx, populate.Number(7)); err != nil || n.Validate() != nil {
			t.Errorf("%+v, %v, %v", n, err, n.Validate())
		}
		x, err := s.ListXDRs(ctx, store.Scope{CustomerID: a.CustomerID}, store.XDRFilter{}, store.Page{})
		if err != nil || len(x) != populate.RecordsPerRoom || store.ValidateXDR(x[0]) != nil {
			t.Errorf("%d records, %v, %v", len(x), err, store.ValidateXDR(x[0]))
		}
	})
}
