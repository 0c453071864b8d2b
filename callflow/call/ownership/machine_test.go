package ownership

import (
	"reflect"
	"testing"
	"time"
)

// These tests cover the paths that package explore does not model: calls before their answer, stops, service addresses and browsers.

var t0 = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

type script struct {
	*testing.T
	Facts
	machine Machine
}

func ringingCall(t *testing.T) *script {
	return &script{T: t, Facts: Facts{Now: t0, AnsweredAt: t0, Movable: true}}
}

func ownedCall(t *testing.T) *script {
	s := ringingCall(t)
	s.on(Saved{}, Owned)
	return s
}

func (s *script) after(d time.Duration) *script {
	s.Now = s.Now.Add(d)
	return s
}

// on steps an event, and checks the new state and the effects.
func (s *script) on(e Event, state State, want ...Effect) {
	s.Helper()
	got := s.machine.Step(s.Facts, e)
	for i, effect := range got {
		if d, is := effect.(Drop); is {
			got[i] = Drop{Kind: d.Kind, Bye: d.Bye}
		}
	}
	if s.machine.State() != state || len(got)+len(want) > 0 && !reflect.DeepEqual(got, want) {
		s.Fatalf("%#v leads to %v with %#v, want %v with %#v", e, s.machine.State(), got, state, want)
	}
}

func TestALostCallGetsAByeOnlyIfNobodyContinuesIt(t *testing.T) {
	ringingCall(t).on(Lost{}, Gone, Drop{Bye: true})
	ownedCall(t).on(Lost{}, Gone, Drop{})
	for _, ended := range []bool{false, true} {
		s := ringingCall(t)
		s.on(AnswerSaved{}, Answering)
		s.EndedElsewhere = ended
		s.on(Lost{}, Gone, Drop{Bye: ended})
		s.on(Reclaimed{}, Gone)
	}
}

func TestARingingCallOfALostNodeWaitsForIt(t *testing.T) {
	s := ringingCall(t)
	s.on(Restored{Ringing: true}, Taking, Wait{})
	s.Predecessor.Alive = true
	s.after(StallGrace).on(Waited{}, Taking, Wait{})
	s.after(reclaimTime).on(Waited{}, Taking, Confirm{})
	s.on(Confirmed{Granted: true}, Taking, Terminate{})

	s = ringingCall(t)
	s.on(Restored{Ringing: true, NoGrace: true}, Taking, Confirm{})
	s.on(Confirmed{}, Gone, Drop{Kind: Withdrawn})
}

func TestACallerWhoHangsUpInATakeoverIsNotWaitedFor(t *testing.T) {
	for name, c := range map[string]struct {
		address Address
		bye     bool
		want    Effect
	}{
		"it may only refuse this node":      {want: Wait{}},
		"its service address is not here":   {address: Address{Used: true, Missing: true}, want: Wait{}},
		"its service address has come here": {address: Address{Used: true}, want: Confirm{}},
		"its BYE has come here":             {bye: true, want: Confirm{}},
	} {
		t.Run(name, func(t *testing.T) {
			s := ringingCall(t)
			s.Predecessor.Alive, s.Address = true, c.address
			s.on(Restored{Timeout: RecoveryTimeout}, Taking, Attempt{Until: t0.Add(attemptTimeout)})
			s.Endpoint.HungUp = c.bye
			s.on(Attempted{Response: NoSuchCall}, Taking, c.want)
		})
	}
}

func TestACallerWhoMayHaveMissedTheAnswerIsRejected(t *testing.T) {
	s := ringingCall(t)
	s.on(Restored{Unanswered: true, Timeout: RecoveryTimeout}, Taking, Attempt{Until: t0.Add(attemptTimeout)})
	s.on(Attempted{Response: NoSuchCall}, Taking, Wait{})
	s.after(StallGrace).on(Waited{}, Taking, RejectInvite{}, Wait{})
	s.on(Waited{}, Taking, Confirm{})
	s.on(Confirmed{Granted: true}, Taking, GiveUp{HungUp: true})
}

// An offer holds the call's turn, so one that follows the answer at once would keep the call silent.
func TestADrainWaitsForTheAudioOfANewCall(t *testing.T) {
	s, tick := ownedCall(t), HandoverTick{CanMove: true}
	s.Mode = Draining
	s.on(tick, Owned)
	s.after(SettleTime).on(tick, Offering, Save{}, Offer{Within: OfferTime})
	s.on(OfferEnded{NotReached}, Owned)
	s.after(time.Second).on(tick, Owned)
	s.after(offerInterval).on(tick, Offering, Save{}, Offer{Within: OfferTime})
	s.on(OfferEnded{Moved}, Gone, Drop{Kind: HandedOver})
}

func TestAStopGivesAwayOnlyCallsThatMayBeReached(t *testing.T) {
	unreached := func() *script {
		s := ownedCall(t)
		s.Mode = Leaving
		s.on(TimeUp{}, Offering, Save{}, Offer{Within: OfferTime})
		s.on(OfferEnded{NotReached}, Owned, Disconnect{})
		return s
	}
	unreached().on(Disconnected{}, Owned, ReportStranded{})
	unreached().on(Disconnected{HadConnection: true}, Offering, Save{}, Give{})

	s := ownedCall(t)
	s.Movable = false
	s.on(TimeUp{}, Owned)
}

func TestAPageIsAskedOnceToLeaveItsSite(t *testing.T) {
	s, tick := ownedCall(t), HandoverTick{CanMove: true}
	s.Mode, s.Exit.Evacuates, s.Endpoint.ChoosesNode = Draining, true, true
	s.after(SettleTime).on(tick, Offering, Offer{ToStandby: true, Within: reconnectTime})
	s.on(OfferEnded{NotReached}, Owned)
	s.after(offerInterval).on(tick, Owned)
}

func TestACallFollowsItsServiceAddress(t *testing.T) {
	s, tick := ownedCall(t), HandoverTick{CanMove: true}
	s.Mode, s.Address, s.Standby = Draining, Address{Used: true, Follows: true}, SiteOutcome{Lapse: 1, Early: true}
	s.after(SettleTime).on(tick, Owned)
	s.on(StandbyTick{}, Owned)
	s.Address.Missing, s.Address.Holder = true, "b"
	s.on(tick, Offering, Save{}, Give{To: "b"})
	s.on(Given{Accepted: true}, Gone, Drop{Kind: HandedOver})
}

func TestARingingCallEndsWithoutItsServiceAddress(t *testing.T) {
	s, tick := ringingCall(t), HandoverTick{}
	s.Address = Address{Used: true, Missing: true}
	s.on(tick, Ringing)
	s.after(StallGrace-time.Second).on(tick, Ringing)
	s.Address.Missing = false
	s.after(time.Second).on(tick, Ringing)
	s.Address.Missing = true
	s.after(time.Second).on(tick, Ringing)
	s.after(StallGrace).on(tick, Ringing, EndRinging{})

	answered := ownedCall(t)
	answered.Address = s.Address
	answered.on(tick, Owned)
	answered.after(StallGrace).on(tick, Owned)
}

func TestAnEndpointThatHasPausedBeforeKeepsItsAudio(t *testing.T) {
	s := ownedCall(t)
	s.on(EndpointTick{}, Owned)
	silent := Endpoint{Quiet: time.Second, HasStreamed: true}
	s.Leaderless, s.Endpoint = true, silent
	s.on(EndpointTick{}, Owned, Probe{})
	s.on(Probed{Unordered}, Owned, WithholdAudio{})
	s.after(2*time.Second).on(EndpointTick{}, Owned, ResumeAudio{}) // an RTCP report has come between two ticks
	s.after(ProbeInterval).on(EndpointTick{}, Owned, Probe{})
	s.on(Probed{Unordered}, Owned)
}

func TestALongLeaseIsSavedAndEnds(t *testing.T) {
	s := ownedCall(t)
	s.Renews, s.Standby = true, SiteOutcome{Lapse: 1, Silence: 3 * time.Minute}
	s.on(StandbyTick{}, Owned, Fence{})
	s.on(FenceAnswered{Refused}, Owned)
	s.on(StandbyTick{}, Owned, Probe{Lease: Lease(3*time.Minute + LeaseLead)}, Save{})
	s.Standby.Silence = LeaseTime
	s.after(LeaseTime).on(StandbyTick{}, Owned)
}

func TestAnEndpointThatMutesLongAfterACutKeepsItsAudio(t *testing.T) {
	s := ownedCall(t)
	s.on(EndpointTick{}, Owned)
	s.Leaderless, s.Endpoint = true, Endpoint{Quiet: time.Second, HasStreamed: true}
	s.after(time.Minute).on(EndpointTick{}, Owned, Probe{})
	s.on(Probed{Unordered}, Owned)
}

func TestAReassertionWaitsForALeaderAndLeapsOnce(t *testing.T) {
	s := ownedCall(t)
	s.on(Reclaimed{}, Owned, RaiseTerm{}, ReportKept{}, Save{}, Reassert{Near})
	s.on(FenceAnswered{NoResponse}, Owned)
	s.after(time.Second).on(EndpointTick{}, Owned)
	s.Leaderless = true
	s.after(time.Hour).on(EndpointTick{}, Owned)
	s.Leaderless = false
	s.on(EndpointTick{}, Owned, Reassert{NoLeap})
}

// Some phones refuse any other server with 500, and still store its CSeq.
func TestATakeoverStaysWithinReachOfAStalledOwner(t *testing.T) {
	s := ringingCall(t)
	s.on(Restored{Timeout: RecoveryTimeout}, Taking, Attempt{Until: t0.Add(attemptTimeout)})
	for _, far := range []bool{false, true, false} {
		s.after(time.Second)
		s.on(Attempted{Response: Outranked}, Taking, Attempt{Until: s.Now.Add(attemptTimeout), Far: far})
		s.Predecessor.Restarted = true
	}
}

func TestRTPDisprovesAStallBeforeTheNextTick(t *testing.T) {
	s := ownedCall(t)
	s.after(20*time.Second).on(Paused{Since: t0}, Owned)
	s.after(5 * time.Second)
	for quiet, want := range map[time.Duration]time.Time{0: {}, 4500 * time.Millisecond: t0} {
		s.Endpoint.Quiet = quiet
		if got := s.machine.StalledSince(s.Facts); !got.Equal(want) {
			t.Errorf("quiet for %v: stalled since %v, want %v", quiet, got, want)
		}
	}
}
