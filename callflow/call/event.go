package call

import (
	"time"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/store"
)

// Event is something that has happened to a call. Parts may emit types of their own. Consuming an event hides it from the
// older parts and the application; where it does more, the event says so.
type Event any

// Events from the endpoint and the clock.
type (
	// DTMF is one digit, reported once however many ways the endpoint has sent it.
	DTMF struct {
		Digit  byte
		Method leg.Method
	}
	// Played reports that the sounds with this tag have been played.
	Played struct{ Tag int }
	// Recorded is the result of Audio.Record.
	Recorded struct {
		Samples []int16
		Rate    int
	}
	// Held reports that the endpoint has put the call on hold or resumed it.
	Held struct{ On bool }
	// Info is a command that the endpoint has sent by SIP INFO.
	Info struct{ Body string }
	// Tick comes when a part is due, and at least once a second, while the call is active. It cannot be consumed, and goes the other
	// way: to the application and then the oldest part, so that a part sees what those that it builds on have done.
	Tick struct{ Now time.Time }
)

// Events of a running call.
type (
	// Responded reports each INVITE of an outbound call, and each response to it. It comes before the call has begun.
	Responded struct{ callinfo.Response }
	// Progressed reports each response from 180 to 183 to an outbound call, likewise.
	Progressed struct{ Status int }
	// Answered comes once, when the answer is published.
	Answered struct{ View callinfo.Call }
	// Delivered is emitted by a part when the call has reached its destination. It may come more than once.
	Delivered struct{}
	// FundsLow comes shortly before the stay's money or time runs out. Neutral is set if the funds are not the reason.
	FundsLow struct{ Neutral bool }
	// ExtraExhausted reports that the money for an extra service has run out. Its part must stop the service.
	ExtraExhausted struct {
		Service store.Service
		Reason  error // store.ErrInsufficientFunds or billing.ErrOutage
	}
	// Ending comes before stays of a call end. Each part adds its evidence, and leaves At and Cause alone.
	Ending struct{ *ending.Evidence }
	// Settling comes before the stay is settled. Parts may add to Quality, which is nil for an unanswered call.
	Settling struct {
		Participant store.ParticipantID
		Quality     *mediastats.Quality
		Until       time.Time // the end of an answered call's charge
	}
)

// Events of a failover.
type (
	// Served reports that the node which has offered the call has served it while this one waited for the endpoint.
	Served struct{ Since, Until time.Time }
	// StayResumed reports that this node has taken the stay over.
	StayResumed struct{}
	// Resumed reports that the caller has been reached. A part that consumes it continues the call in place of App.Start.
	Resumed struct{}
	// Interrupted reports that the call was ringing at a lost node. It cannot continue, and ends here.
	Interrupted struct{}
	// EndedAtLostSite reports that the endpoint has hung up before a standby site's takeover. Its own site settles the call.
	EndedAtLostSite struct{}
	// CanMove is consumed by a part if the caller would lose nothing by a handover, as in a conference.
	CanMove struct{}
	// Migrating is consumed by a Recovery that has told its endpoint to reconnect at the standby site.
	Migrating struct{}
	// Calling is consumed by a part if another party rings for this caller. A handover would end that call.
	Calling struct{}
	// Vanishing comes before the call ends here without a BYE, because another node has it.
	Vanishing struct {
		HandedOver bool // in a handover this node's view of the call is current; in a failover it may be stale
	}
	// Abandoned reports that the SIP dialog of a vanished call has been dropped.
	Abandoned struct{}
)

// Events of a call's end. Every part gets Panicked, Closing, Completed and Closed, even if another one panics.
type (
	// Releasing comes before this side ends the call. A part that consumes it must call Call.Release again later.
	Releasing struct{ Cause store.ReleaseCause }
	// Disconnected reports that the endpoint has hung up or that its dialog is lost. Call.Row has its Q.850 cause.
	Disconnected struct {
		Cause store.ReleaseCause
		At    time.Time
		// Silence is how long the endpoint of a lost dialog had been gone.
		Silence time.Duration
	}
	// MediaTimeout comes before a call is released whose endpoint has fallen silent.
	MediaTimeout struct{ Silence time.Duration }
	// Panicked comes after a panic on the call's turn. The state of any part may be inconsistent.
	Panicked struct{}
	// Closing tells the parts to free their resources. It comes for every call, even a refused one.
	Closing struct{}
	// Completed reports that the call is over for good: no other node continues it. Call.Row has its cause.
	Completed struct{}
	// Closed is the last event. The end of the call has been published.
	Closed struct{}
)
