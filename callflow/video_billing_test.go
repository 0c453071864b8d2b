package callflow

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/selection"
	"github.com/conclave-voice/conclave/media/video/sfu"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/baresip"
)

type discardVideo struct{}

func (discardVideo) WriteRTP([]byte)  {}
func (discardVideo) WriteRTCP([]byte) {}

// startCamera gives a call a video peer whose camera sends until the test ends.
func startCamera(p *pair, c *call.Call) *sfu.Peer {
	router := sfu.NewRouter(sfu.Config{Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()})
	peer := router.NewPeer(sfu.PeerConfig{Transport: discardVideo{}, In: []sfu.Format{{Codec: video.VP8, PayloadType: 96}}})
	p.must(c.InTurn(func() error { member.Of(c).SetVideo(peer); return nil }))
	room := router.NewRoom(sfu.RoomConfig{MaxSources: 1, Voices: func() []selection.Voice { return nil }})
	room.SetMembers([]sfu.Member{{ID: "caller", Peer: peer, Visible: true}}, "")
	peer.Start()
	peer.Publish(video.Camera, []sfu.Encoding{{Layer: video.Layer{Codec: video.VP8}}})
	p.run(router.Run, func(ctx context.Context) error {
		frame := rtp.Packet{Header: rtp.Header{Version: 2, PayloadType: 96, SSRC: 1, Marker: true}, Payload: []byte{0x10, 0, 0, 0}}
		for tick := time.Tick(50 * time.Millisecond); ctx.Err() == nil; <-tick {
			frame.SequenceNumber++
			packet, err := frame.Marshal()
			if err != nil {
				return err
			}
			peer.ReceiveRTP(packet, 0)
		}
		return nil
	})
	return peer
}

func priceVideo(p *pair, price store.Price) {
	account, err := p.store.Account(p.Context(), store.Scope{}, p.room.AccountID)
	p.must(err)
	p.must(p.store.PutRate(p.Context(), store.Rate{TariffID: account.TariffID, Service: store.ServiceVideo, Price: price}))
}

func videoRecords(p *pair) []store.XDR {
	return slices.DeleteFunc(p.xdrs(), func(x store.XDR) bool { return x.Service != store.ServiceVideo })
}

// awaitMetered waits until a call's video has flowed for a while within a period. Its polling keeps the call busy, as a page can.
func awaitMetered(p *pair, c *call.Call, peer *sfu.Peer) {
	p.Helper()
	p.eventually("the video is metered", func() (open bool) {
		p.must(c.InTurn(func() error { open = c.Charge.Extra(store.ServiceVideo) != nil; return nil }))
		return open && peer.Stats().Active > 2*time.Second
	})
}

func TestVideoIsChargedOnceThroughAFailover(t *testing.T) {
	t.Parallel()
	p, ctx := newPair(t, 100*money.Unit), t.Context()
	priceVideo(p, store.Price{PerMinute: money.Unit, First: 10 * time.Minute, Next: time.Minute})
	phone := p.dial(ctx, 0, "a", baresip.Options{})
	p.entered("a", 1)
	c := p.onlyCall("a")
	awaitMetered(p, c, startCamera(p, c))

	p.nodes["a"].engine.Lost(p.take(ctx, "c"), false)
	p.entered("c", 1)
	c, failedOver := p.onlyCall("c"), time.Now()
	peer := startCamera(p, c)
	awaitMetered(p, c, peer)
	peer.Close()
	stopped := time.Now()
	var x store.XDR
	p.eventually("the period has ended", func() bool {
		for _, x = range videoRecords(p) {
			if x.Provisional { // the first node's record has arrived first
				x.Amount, x.EndedAt = x.Correction.Amount, x.Correction.EndedAt
			}
		}
		return !x.EndedAt.IsZero()
	})
	if x.Amount != 10*money.Unit || x.CallID != c.Row.ID || !x.StartedAt.Before(failedOver) || !x.EndedAt.After(failedOver) ||
		x.EndedAt.Sub(stopped) >= 5*time.Second {
		t.Errorf("failover at %v, stop at %v: %+v", failedOver, stopped, x)
	}
	p.must(phone.Hangup(ctx))
	p.nothingLeft()
	if records := videoRecords(p); len(records) != 1 {
		t.Errorf("%+v", records)
	}
}

func TestVideoStopsWhenItsMoneyRunsOut(t *testing.T) {
	t.Parallel()
	p, ctx := newPair(t, money.MustParse("3.50")), t.Context()
	priceVideo(p, store.Price{PerMinute: 60 * money.Unit, First: time.Second, Next: time.Second})
	phone := p.dial(ctx, 0, "a", baresip.Options{})
	p.entered("a", 1)
	c := p.onlyCall("a")
	peer := startCamera(p, c)
	p.eventually("the video has stopped", func() bool { return peer.Status().Notice == sfu.NoFunds && len(videoRecords(p)) == 1 })
	if x := videoRecords(p)[0]; x.Cause != store.CauseFunds || x.Amount == 0 || x.Amount > 3*money.Unit || x.ConferenceID == "" {
		t.Errorf("%+v", x)
	}

	peer.Close()
	peer = startCamera(p, c)
	p.eventually("a new peer is suspended too", func() bool { return peer.Status().Notice == sfu.NoFunds })
	if active := peer.Stats().Active; active > 0 || p.in("b") != 1 {
		t.Errorf("%v of unpaid video, and %d callers in the conference", active, p.in("b"))
	}
	p.must(phone.Hangup(ctx))
	p.nothingLeft()
}
