package store

import (
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store/money"
)

// Webhook notifies a customer of events by HTTP requests.
type Webhook struct {
	ID         WebhookID
	CustomerID CustomerID
	URL        string
	Secret     string      // signs the requests; shown only to the webhook's creator
	Old        []OldSecret // also sign, newest first; receivers may still use them
	Events     []EventType // subscribed; empty: all but stream events
	CreatedAt  time.Time
}

// OldSecret is a previous secret that stays valid for a while.
type OldSecret struct {
	Secret string
	Until  time.Time
}

// Secrets returns the signing secrets at a time, the current one first.
func (w Webhook) Secrets(at time.Time) []string {
	list := []string{w.Secret}
	for _, old := range w.Old {
		if at.Before(old.Until) {
			list = append(list, old.Secret)
		}
	}
	return list
}

// Rotated returns the webhook with a new secret. Old secrets keep their expiry, and the current one expires at until; if that is not after
// now, all expire at once. ErrInUse: too many are still valid.
func (w Webhook) Rotated(secret string, now, until time.Time) (Webhook, error) {
	old := []OldSecret{{w.Secret, until}}
	for _, o := range w.Old {
		if now.Before(o.Until) {
			old = append(old, o)
		}
	}
	switch {
	case !until.After(now):
		old = nil
	case len(old) > maxOldSecrets:
		return w, refusal.Mark(
			fmt.Errorf("%w: %d previous secrets are still valid; wait until one expires, or expire all at once", ErrInUse, len(old)-1),
			"", "old-secrets")
	}
	w.Secret, w.Old = secret, old
	return w, nil
}

// maxOldSecrets are valid at once: each is one more signature in every request.
const maxOldSecrets = 3

// Wants reports whether the webhook subscribes to t.
func (w Webhook) Wants(t EventType) bool {
	return len(w.Events) == 0 && !t.Streamed() || slices.Contains(w.Events, t)
}

// Destination is the host that the webhook's requests go to, with the port if the URL has one.
func (w Webhook) Destination() string {
	u, err := url.Parse(w.URL)
	if err != nil {
		return ""
	}
	return strings.ToLower(u.Host)
}

// EventType is the type of a webhook or stream event.
type EventType string

const (
	EventLowBalance EventType = "account.low-balance" // its data is a LowBalance
	EventCallLimit  EventType = "account.call-limit"  // its data is a CallLimit
	EventTest       EventType = "webhook.test"        // sent on request; it has no data
)

// EventTypes returns the events that a webhook can subscribe to.
func EventTypes() []EventType {
	return append([]EventType{EventLowBalance, EventCallLimit}, StreamTypes()...)
}

// LowBalance is the payload of EventLowBalance: the account when its balance fell below the warning threshold.
type LowBalance struct {
	AccountID   AccountID    `json:"accountId"`
	AccountName string       `json:"accountName"`
	Balance     money.Amount `json:"balance"`
	Threshold   money.Amount `json:"threshold"`
	Currency    string       `json:"currency"`
	Funds       money.Amount `json:"funds"` // still available to reserve
}

// CallLimit is the payload of EventCallLimit: an account's limit has refused an outbound call.
type CallLimit struct {
	AccountID   AccountID `json:"accountId"`
	AccountName string    `json:"accountName"`
	Number      string    `json:"number"`
	Reason      string    `json:"reason"`
}

// Event is a webhook event with its delivery state.
type Event struct {
	ID        EventID
	WebhookID WebhookID
	Type      EventType
	At        time.Time       // when it happened
	Data      json.RawMessage // a JSON object
	Attempts  int             // to deliver it
	DueAt     time.Time       // of the next attempt; zero: there is none
	EndedAt   time.Time       // when it was delivered, or given up if there is an Error; zero: it waits
	Error     string          // of the last attempt
}

// DueEvent is an event that is to be sent now.
type DueEvent struct {
	Event
	URL, Destination string     // of its webhook
	Secrets          []string   // of its webhook: each signs the request
	CustomerID       CustomerID // of its webhook
}

// Lane is one customer's events for one destination. Customers whose webhooks share a host do not wait for one another.
type Lane struct {
	CustomerID  CustomerID
	Destination string // empty: all of the customer's
}

// Attempt is the result of sending an event.
type Attempt struct {
	Event  EventID
	Number int       // as the DueEvent had it in Attempts
	At     time.Time // when it ended
	Error  string    // empty: the event was delivered
	Next   time.Time // when to try again; zero: never
}

// MaxWebhooks is how many a customer may have; maxURL bounds an address, in bytes.
const (
	MaxWebhooks = 10
	maxURL      = 2000
)

func (w Webhook) Validate() error {
	u, err := url.Parse(w.URL)
	if err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" || u.User != nil || len(w.URL) > maxURL {
		return refusal.Mark(invalid("URL of the webhook", w.URL,
			fmt.Sprintf("write https://HOST/PATH, without a user name, in at most %d bytes", maxURL)), "url", "url")
	}
	for _, t := range w.Events {
		if !slices.Contains(EventTypes(), t) {
			return invalid("event", t, fmt.Sprintf("there are %q", EventTypes()))
		}
	}
	return first(identified("webhook id", w.ID), identified("customer of the webhook", w.CustomerID), needed("secret of the webhook", w.Secret))
}

// ValidateLowBalance checks a low-balance threshold.
func ValidateLowBalance(below *money.Amount) error {
	if below == nil {
		return nil
	}
	return bounded("low balance", *below)
}
