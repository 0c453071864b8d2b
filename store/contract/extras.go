package contract

import (
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// video returns a period of video of a participant.
func video(p store.Participant) store.Participant {
	p.ID, p.ConferenceID, p.Rate.Service = store.NewParticipantID(), "", store.ServiceVideo
	return p
}

func videoRecord(p store.Participant, minutes int) store.XDR {
	x := record(p, minutes)
	x.Service, x.IngressTerm = store.ServiceVideo, p.IngressTerm
	return x
}

func testExtraLimit(f *fixture) {
	ctx := f.Context()
	p := f.participant(f.open("a"))
	p.Places = 1
	first, second := video(p), video(p)
	f.must(f.s.BeginCall(ctx, first, 0, store.CallLimits{}))
	f.must(f.s.BeginStay(ctx, p, 0)) // video takes no seat
	f.is(f.s.BeginCall(ctx, second, 0, store.CallLimits{}), store.ErrAccountFull)
	f.settle(videoRecord(first, 1))
	f.must(f.s.BeginCall(ctx, second, 0, store.CallLimits{}))
}

func testExtrasLeaveMoneyForCalls(f *fixture) {
	ctx := f.Context()
	p := f.participant(f.open("a"))
	f.must(f.s.BeginStay(ctx, p, 0))
	v, kept := video(p), store.ExtraHeadroomMinutes*p.Rate.PerMinute
	spare := f.read(f.account.ID).Funds() - kept
	f.is(f.s.BeginCall(ctx, v, spare+1, store.CallLimits{}), store.ErrInsufficientFunds)
	f.must(f.s.BeginCall(ctx, v, money.Unit, store.CallLimits{}))
	f.is(f.s.ExtendReservation(ctx, v.ID, spare+1), store.ErrInsufficientFunds)
	f.must(f.s.ExtendReservation(ctx, v.ID, spare))
	f.must(f.s.ExtendReservation(ctx, p.ID, kept))
	f.consistent(f.account.ID)
}

// Only a node that has served the stay after a failover corrects a final record.
func testStayContinuedElsewhere(f *fixture) {
	p := f.participant(f.open("a"))
	f.must(f.s.BeginStay(f.Context(), p, 0))
	final, unserved, shorter, whole := record(p, 5), record(p, 6), record(p, 4), record(p, 20)
	final.IngressTerm = p.IngressTerm
	unserved.IngressTerm, shorter.IngressTerm, whole.IngressTerm = p.IngressTerm+1, p.IngressTerm+1, p.IngressTerm+1
	shorter.Continued, whole.Continued = true, true
	for _, x := range []store.XDR{final, unserved, shorter} {
		f.settle(x)
	}
	f.equal(f.read(f.account.ID).Balance, nil, f.account.Balance-final.Amount)
	for _, x := range []store.XDR{whole, whole, final} {
		f.settle(x)
	}
	f.equal(f.read(f.account.ID).Balance, nil, f.account.Balance-whole.Amount)
	f.consistent(f.account.ID)
}

// A partitioned node sees the video stop and settles it, while the call and its video continue at another node.
func testExtraContinuedElsewhere(f *fixture) {
	ctx := f.Context()
	p := f.participant(f.open("a"))
	v := video(p)
	f.must(f.s.BeginStay(ctx, p, 0))
	f.must(f.s.BeginCall(ctx, v, money.Unit, store.CallLimits{}))
	early := videoRecord(v, 1)
	v.IngressTerm++
	whole, audio := videoRecord(v, 20), record(p, 30)
	for _, x := range []store.XDR{early, whole, whole, early, audio} {
		f.settle(x)
	}
	sums, err := f.s.UsageByRoom(ctx, f.own, store.XDRFilter{})
	f.equal(sums, err, []store.UsageSum{{RoomID: p.RoomID, RoomName: audio.RoomName, Currency: p.Currency,
		Stays: 1, Duration: 30 * time.Minute, Video: 20 * time.Minute, Amount: audio.Amount + whole.Amount}})
	f.equal(f.read(f.account.ID).Balance, nil, f.account.Balance-audio.Amount-whole.Amount)
	f.consistent(f.account.ID)
}
