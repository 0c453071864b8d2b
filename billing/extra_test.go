package billing

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

const videoMinute = money.Unit / 10

func (w *world) priceVideo() {
	w.must(w.db.PutRate(context.Background(), store.Rate{TariffID: w.account.TariffID, Service: store.ServiceVideo,
		Price: store.Price{PerMinute: videoMinute, First: time.Minute, Next: time.Minute}}))
}

func (w *world) startVideo() (*Stay, error) {
	p := w.participant()
	p.ConferenceID = ""
	return w.service.AuthorizeExtra(context.Background(), store.ServiceVideo, p, w.number.Number, w.room.Name)
}

func TestExtraWithoutARateIsFreeAndCounted(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 0, 0)
	stay, err := w.startVideo()
	w.must(err)
	w.clock.Advance(time.Hour)
	stay.Settle(w.clock.Now(), store.CauseEnded, nil)
	w.stop()
	w.balanced(1)
	if x := w.xdrs()[0]; x.Service != store.ServiceVideo || x.Duration != time.Hour || x.Amount != 0 {
		t.Errorf("%+v", x)
	}
}

// The limit holds with leases too, which know nothing of it.
func TestExtraLimits(t *testing.T) {
	i := newIsland(t, openSQLite(t), t.TempDir(), 100*money.Unit, 0)
	defer i.stop()
	defer i.leasing()()
	i.must(i.db.Heartbeat(t.Context(), i.run.Node, i.run.Incarnation, time.Now().Add(time.Hour))) // a silent node's stays do not count
	i.world.limit(store.AccountEdit{Settings: func(a *store.Account) {
		a.MaxParticipants = 100
		a.MaxVideoParticipants = 1
	}})
	_, err := i.startVideo()
	i.must(err)
	if _, err := i.startVideo(); !errors.Is(err, store.ErrAccountFull) {
		t.Errorf("beyond the limit: %v", err)
	}
	i.world.limit(store.AccountEdit{Settings: func(a *store.Account) { a.VideoOff = true }})
	if _, err := i.startVideo(); !errors.Is(err, ErrExtraOff) {
		t.Errorf("with video off: %v", err)
	}
}

func TestExtraEndsLongBeforeItsCall(t *testing.T) {
	for _, database := range []string{"near", "distant", "unavailable"} {
		t.Run(database, func(t *testing.T) {
			i := newIsland(t, openSQLite(t), t.TempDir(), 2*money.Unit, 2*money.Unit)
			defer i.stop()
			if database == "distant" {
				defer i.leasing()()
			}
			i.priceVideo()
			i.flaky.unavailable.Store(database == "unavailable")
			audio, err := i.join()
			i.must(err)
			video, err := i.startVideo()
			i.must(err)
			for video.Tick(t.Context(), i.clock.Now()).Kind != End {
				audio.Tick(t.Context(), i.clock.Now())
				i.clock.Advance(5 * time.Second)
				if database == "distant" {
					i.delivered()
				}
			}
			x := video.Settle(i.clock.Now(), store.CauseFunds, nil)
			if x.Duration < 5*time.Minute || x.Amount != videoMinute*money.Amount(x.Duration/time.Minute) {
				t.Errorf("%v of video cost %s", x.Duration, x.Amount)
			}
			if i.last(4*time.Minute, audio) {
				t.Error("the video has used up the call's money")
			}
			audio.Settle(i.clock.Now(), store.CauseHangup, nil)
			i.flaky.unavailable.Store(false)
			i.delivered()
			i.balanced(2)
			if i.state(i.account.ID).Balance < 0 {
				t.Errorf("the balance is %s", i.state(i.account.ID).Balance)
			}
		})
	}
}

func TestExtraIsRecoveredAfterACrash(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 100*money.Unit, 0)
	w.priceVideo()
	_, err := w.startVideo()
	w.must(err)
	w.clock.Advance(90 * time.Second)
	w.must(w.db.Heartbeat(t.Context(), w.run.Node, w.run.Incarnation, w.clock.Now()))
	w.stop()
	w.recover(Recover(t.Context(), w.db, w.run.Node, w.run.Incarnation+1, began.Add(time.Hour), NoLiveCalls, hclog.NewNullLogger()))
	w.balanced(1)
	if x := w.xdrs()[0]; x.Service != store.ServiceVideo || x.Duration != 90*time.Second || x.Amount != 2*videoMinute {
		t.Errorf("%+v", x)
	}
}

func TestExtraIsARADIUSSessionOnlyWithARate(t *testing.T) {
	w := newWorld(t, openSQLite(t), byMinute, 0, 0)
	defer w.stop()
	server := w.besides(t, true, "DEFAULT Cisco-AVPair == \"conclave-service=video\", Auth-Type := Accept\n\tSession-Timeout = 90\n")
	unrated, err := w.startVideo()
	w.must(err)
	unrated.Settle(w.clock.Now(), store.CauseEnded, nil)
	w.priceVideo()
	stay, err := w.startVideo()
	w.must(err)
	w.clock.Advance(2 * time.Minute)
	if a := stay.Tick(t.Context(), w.clock.Now()); a.Kind != End {
		t.Errorf("after the granted time: %+v", a)
	}
	x := stay.Settle(w.clock.Now(), store.CauseFunds, nil)
	records := told(t, server, 2)
	for _, r := range records {
		if r.Get("Acct-Session-Id") != string(x.ID) || !strings.Contains(fmt.Sprint(r), "conclave-service=video") {
			t.Errorf("the server got %v", r)
		}
	}
	if seconds := records[1].Get("Acct-Session-Time"); seconds != "90" || x.Amount != 0 {
		t.Errorf("%s seconds, and %s charged here", seconds, x.Amount)
	}
}
