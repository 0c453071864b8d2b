//go:build faults

package fault

import (
	"fmt"
	"os"
	"slices"
	"sync"

	"github.com/jonboulle/clockwork"
)

var all = []Fault{
	ForwardedLocal, PublicAPIOpen, HopSpoofed, ProxyAsSource, RepeatCounted, RepeatAnyRoom, AmountsUnread, BatchPartial, OfficePartial,
	CodeGuessed, BooksErased, EvidenceErased, HoldIgnored,
	EpochUnchecked, EpochReopened, StaleOwner, TrustedAtOnce, NeverTrusted, FocusUnwatched, JournalUnsynced,
	ChargedTwice, ReservationKept, BlockIgnored, LeaseUncounted, LeaseUnfenced, LeaseForgetful, LeaseKept,
	ReplaySkipped, PrimaryUnfenced, VideoUnbilled, HiddenSeen, HiddenSees,
	TranscriptionUnbilled, PrivateTranscribed, CaptionOverheard,
	DailyLimitUnchecked, ReferUnchecked, ClaimBelieved, CallbackTaken, ForeignNumberShown, EarlyMediaFree, SIPCallsUnchecked,
	TLSUnpinned, StateUnsealed, GroupHeard, GroupSeen, GroupForgotten, InterpreterOnFloor,
	MuteLate, EchoHeard, WhisperHeard, WrongRoom, CallersMixedUp, EventsShared, CommandRepeated, PortLeaked, PanicEscapes,
	UnmutedUnasked, NumbersShown, LobbySkipped, WebSocketTrusted, LinkOutlives, SecretsAudited, CopyKept, EventsCrowdedOut,
	OutageBilled, AddressTakenEarly,
	ReferralDialled, BlockRenewed, BlockKeepsCalls, BlockedUsesServices, BlockLifted, CeilingIgnored,
	CallingCodeDomestic, TURNCallUncounted, GuestAddressShown, RoomIDAdmits, ReceptionistUnchecked, ActorDropped,
	CallTimeUnlimited, InboundUnlimited, OneLeg, GuestNamed, WithheldShown, CarrierTraced,
	HeldRecorded, MailboxOverheard, OldPasswordTransfers, StreamOutlives, PayerNotOwner, ForwardingMischarged,
	NameInherited, UserChangesHidden, RemovedNumberShown, LegUnrecorded, ConnectFeeIgnored, ParkedVideoCharged}

// planted is the bug that the environment names. An unknown name ends the process, because a test for a bug that is absent proves nothing.
var planted = sync.OnceValue(func() Fault {
	f := Fault(os.Getenv("CONCLAVE_FAULT"))
	if f != "" && !slices.Contains(all, f) {
		fmt.Fprintf(os.Stderr, "CONCLAVE_FAULT=%s: there is no such fault; there are %v\n", f, all)
		os.Exit(2)
	}
	return f
})

// Planted reports whether f is the injected bug, which CONCLAVE_FAULT names.
func Planted(f Fault) bool { return planted() == f }

// Clock returns Conclave's wall clock: the system's, or one skewed by the file that CONCLAVE_FAULT_CLOCK names.
func Clock() clockwork.Clock { return clock() }

var clock = sync.OnceValue(func() clockwork.Clock {
	planted() // validates the name before anything runs
	if path := os.Getenv("CONCLAVE_FAULT_CLOCK"); path != "" {
		return &wrongClock{Clock: clockwork.NewRealClock(), path: path}
	}
	return clockwork.NewRealClock()
})
