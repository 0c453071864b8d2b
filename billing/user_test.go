package billing

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

func TestTheUserSurvivesItsNode(t *testing.T) {
	for name, end := range map[string]func(*world, StayState){
		"taken over": func(w *world, st StayState) {
			taken, err := w.service.Resume(t.Context(), st, time.Time{}, store.Place{Site: "a", Node: "other"}, 77)
			w.must(err)
			taken.Settle(w.clock.Now(), store.CauseHangup, nil)
			w.stop()
		},
		"lost": func(w *world, st StayState) {
			w.service.SettleLost(st, time.Time{}, ending.Evidence{At: w.clock.Now()})
			w.stop()
		},
		"recovered": func(w *world, _ StayState) {
			w.flaky.unavailable.Store(true)
			w.stop()
			w.recover(Recover(t.Context(), w.db, w.run.Node, w.run.Incarnation+1, w.clock.Now(), NoLiveCalls, hclog.NewNullLogger()))
		},
	} {
		t.Run(name, func(t *testing.T) {
			w, ann := newWorld(t, openSQLite(t), byMinute, money.Unit, 0), store.RecordUser{Key: "key", Name: "ann"}
			w.must(w.db.PutRate(t.Context(), store.Rate{TariffID: w.account.TariffID, Service: store.ServiceIncoming, Price: byMinute.Price}))
			p := w.participant()
			p.Leg.Since = began
			s, err := w.service.AuthorizeStay(t.Context(), p, dialled(w.number), "board")
			w.must(err)
			s.NameUser(t.Context(), ann)
			checkpoint, err := json.Marshal(s.State(w.clock.Now()))
			w.must(err)
			var state StayState
			w.must(json.Unmarshal(checkpoint, &state))
			end(w, state)
			records, err := w.db.ListXDRs(t.Context(), store.Scope{}, store.XDRFilter{}, store.Page{})
			if err != nil || len(records) != 2 || records[0].User != ann || records[1].User != ann {
				t.Errorf("%+v, %v", records, err)
			}
		})
	}
}
