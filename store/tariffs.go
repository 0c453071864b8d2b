package store

import (
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store/money"
)

// Tariff names a set of rates in one currency.
type Tariff struct {
	ID       TariffID
	Name     string // unique
	Currency string
	// FreeWaiting: a participant who waits for the moderator of a moderated room pays for conferencing
	// from when the room opens.
	FreeWaiting bool
	// RemovedAt is as in Customer. Past charges are unaffected.
	RemovedAt time.Time `json:",omitzero"`
}

// Service is the kind of usage that a rate prices.
type Service string

const (
	ServiceConferencing Service = "conferencing" // one participant's stay in a conference
	ServiceIncoming     Service = "incoming"     // an inbound voice call
	ServiceOutgoing     Service = "outgoing"     // a call to another number
	ServiceShort        Service = "short"        // a call to a short number; its usage record is an outgoing one
	// ServiceOnNet prices a phone's call to a number of another customer. Its usage record is an outgoing one.
	ServiceOnNet         Service = "on-net"
	ServiceVideo         Service = "video"         // a period in which a participant sends or receives video
	ServiceTranscription Service = "transcription" // a period in which a caller's speech is recognized
)

// Extra reports whether the service goes on and off during a call. Each period is a stay of its own, beside the call's.
func (s Service) Extra() bool { return s == ServiceVideo || s == ServiceTranscription }

// ExtraHeadroomMinutes is how many minutes of an account's other open stays an extra service must leave funds for.
const ExtraHeadroomMinutes = 5

// Rate is the price of a service within a tariff, from its effective date on. The longest matching prefix wins, and then the latest rate
// in effect.
type Rate struct {
	TariffID TariffID `json:"TariffID"`
	Service  Service  `json:"Service"`
	// Prefix limits the rate to called numbers that begin with these digits. For conferencing that is the access number. Empty: all.
	Prefix string `json:"Prefix"`
	// From is the effective date; zero: always. Stays that began earlier keep their price.
	From  time.Time `json:"From"`
	State RateState `json:"State,omitempty"`
	// Name is that of the destination, such as "Germany Mobile". It is only for display, so RateFor leaves it out.
	Name string `json:"Name,omitempty"`
	Price
	// FreeWaiting is copied from the tariff, only by RateFor.
	FreeWaiting bool `json:"-"`
}

// RateState shows whether a rate has a price. One without ends the previous rate, which remains for the records charged by it.
type RateState string

// The states.
const (
	RatePriced  RateState = ""
	RateBlocked RateState = "blocked" // the prefix is not called, even if a shorter one has a rate
	RateRemoved RateState = "removed" // the prefix has no rate of its own: a shorter one counts
)

// ErrBlockedPrefix is the ErrNotFound of a number whose longest prefix in a tariff is blocked.
var ErrBlockedPrefix = fmt.Errorf("%w: the prefix is blocked", ErrNotFound)

// RateFilter narrows a list of rates. Its zero value matches all.
type RateFilter struct {
	Service Service
	// Below matches the prefixes that sort before it.
	Below string
	// Digits matches the prefixes that begin with them, and the shorter ones that apply to such a number.
	Digits string
	// Name matches the names that contain it, regardless of case, accents and punctuation.
	Name string
	// CurrentAt, unless zero, leaves out the rates that are superseded or removed at that time.
	CurrentAt time.Time
}

// RateList are rates that were put at once, for the audit trail.
type RateList []Rate

// ChargeStep is the granularity of charges: 0.0001.
const ChargeStep = money.Unit / 10_000

// MaxUse is the longest use that is charged, a year: far beyond any call, and far from any
// overflow.
const MaxUse = 365 * 24 * time.Hour

// Price is how a use of a service is charged; package billing/rating does it. A stay keeps
// the one that it began with. All durations are whole seconds.
type Price struct {
	PerMinute money.Amount `json:"PerMinute"`
	// First and Next are the billing intervals, at least 1 s: a use is charged First once it
	// has begun and then every started Next.
	First   time.Duration `json:"First"`
	Next    time.Duration `json:"Next"`
	Connect money.Amount  `json:"Connect"` // once, on top of the time
	Free    time.Duration `json:"Free"`    // initial time that costs only Connect
	Grace   time.Duration `json:"Grace"`   // a use that ends within it costs nothing at all; 0: none
	// Least and Most bound the cost of a use that outlasts Grace. Most 0 is no bound.
	Least money.Amount `json:"Least"`
	Most  money.Amount `json:"Most"`
	// Periods are parts of the week with another per-minute price. An interval uses the first one in which it begins, in the local time of
	// Zone (an IANA name such as "Europe/Berlin"; empty: UTC).
	Periods []Period `json:"Periods"`
	Zone    string   `json:"Zone"`
}

// Period is a part of the week in which a minute has a price of its own.
type Period struct {
	When      week.Span    `json:"When"`
	PerMinute money.Amount `json:"PerMinute"`
}

// Product is an optional set of services for an account, each with its own tariff.
type Product struct {
	ID       ProductID
	Name     string // unique
	Currency string // of all its tariffs, and of the accounts that have it
	Services []ProductService
}

// ProductService is the tariff for a service within a product. The longest prefix counts.
type ProductService struct {
	Service  Service
	Prefix   string // as that of a Rate; empty: all numbers
	TariffID TariffID
}
