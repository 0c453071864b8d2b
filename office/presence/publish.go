package presence

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	minExpires = time.Minute
	maxExpires = time.Hour
	// maxPublications is the limit of a user. A further one replaces the one that expires first, which a crashed phone may have left.
	maxPublications = registrar.MaxPhones
	// A user may send publishBurst requests, and then one in each publishInterval.
	publishBurst    = 30
	publishInterval = time.Second
)

// publication is the state that one phone has published. Its JSON is the format between nodes.
type publication struct {
	Presence
	Modified time.Time `json:"Modified"`
	// ETag changes with each request, and the record's ID does not, so that a refresh leaves no deleted record behind.
	ETag string `json:"ETag"`
}

type published = officestate.Entry[publication]

// Publications has the published state of all users. It is in the office state, so a phone can refresh it at any node.
type Publications struct {
	table officestate.Table[publication]
	clock clockwork.Clock
	rate  *quota.RateLimiter[string]

	mu sync.Mutex // makes the check of an entity tag and the write one step
}

func newPublications(c Config) *Publications {
	return &Publications{
		table: officestate.NewTable[publication](c.State, "presence.publication", officestate.Cluster), clock: c.Node.Clock,
		rate: quota.NewRateLimiter[string](publishInterval, publishBurst),
	}
}

// latest returns the state that a user's phones have published last, or the zero value.
func (p *Publications) latest(customer store.CustomerID, user store.SIPUser) Presence {
	all := p.table.List(customer, user.Key())
	if len(all) == 0 {
		return Presence{}
	}
	return slices.MaxFunc(all, func(a, b published) int { return a.Value.Modified.Compare(b.Value.Modified) }).Value.Presence
}

// Serve handles the PUBLISH of an authenticated user (RFC 3903 section 6).
func (p *Publications) Serve(_ context.Context, r signaling.Request, user store.SIPUser, account store.Account) signaling.Response {
	event, _, _ := strings.Cut(r.Header("Event"), ";")
	switch target := r.User(); {
	case !strings.EqualFold(strings.TrimSpace(event), Event):
		return signaling.Response{Status: 489, Headers: []signaling.Header{{Name: "Allow-Events", Value: Event}}}
	case store.QualifiedName(target, user.Domain()) != user.Username && (target == "" || target != user.Extension):
		return signaling.Response{Status: 403, Warning: "a user publishes only its own presence: use sip:" + user.LocalName() + "@HOST"}
	case !p.rate.Allow(user.Username, p.clock.Now()):
		warning := fmt.Sprintf("too many requests: the limit is %d at once, and then one a second", publishBurst)
		return signaling.Response{Status: 500, RetryAfter: publishBurst * publishInterval, Warning: warning}
	}
	lasts, refusal := expiresOf(r)
	if refusal != nil {
		return *refusal
	}
	state, refusal := stateOf(r)
	if refusal != nil {
		return *refusal
	}
	return p.apply(officestate.UserKey(account.CustomerID, user, ""), r.Header("SIP-If-Match"), state, lasts)
}

// expiresOf returns the duration that is granted.
func expiresOf(r signaling.Request) (time.Duration, *signaling.Response) {
	text := r.Header("Expires")
	if text == "" {
		return maxExpires, nil
	}
	n, err := strconv.ParseUint(text, 10, 32)
	lasts := min(time.Duration(n)*time.Second, maxExpires)
	switch {
	case err != nil:
		return 0, &signaling.Response{Status: 400, Warning: "Expires must be a number of seconds"}
	case lasts > 0 && lasts < minExpires:
		return 0, &signaling.Response{Status: 423, Headers: []signaling.Header{{Name: "Min-Expires", Value: seconds(minExpires)}}}
	}
	return lasts, nil
}

func seconds(d time.Duration) string { return strconv.Itoa(int(d / time.Second)) }

// stateOf reads the body. Without one the state is the zero value.
func stateOf(r signaling.Request) (Presence, *signaling.Response) {
	body, refusal := r.Body(maxDocument)
	switch {
	case refusal != nil || len(body.Data) == 0:
		return Presence{}, refusal
	case body.Type != pidfType:
		return Presence{}, &signaling.Response{Status: 415, Headers: []signaling.Header{{Name: "Accept", Value: pidfType}}}
	}
	state, err := readPIDF(body.Data)
	if err != nil {
		return Presence{}, &signaling.Response{Status: 400, Warning: err.Error()}
	}
	return state, nil
}

// apply adds, refreshes, modifies or removes one of a user's publications.
func (p *Publications) apply(user officestate.Key, etag string, state Presence, lasts time.Duration) signaling.Response {
	p.mu.Lock()
	defer p.mu.Unlock()
	now, all := p.clock.Now().UTC(), p.table.List(user.Customer, user.Owner)
	entry := published{Key: user}
	switch i := slices.IndexFunc(all, func(e published) bool { return e.Value.ETag == etag }); {
	case i >= 0:
		entry = all[i]
	case etag != "":
		return signaling.Response{Status: 412}
	case state.Status == "":
		return signaling.Response{Status: 400, Warning: "a PUBLISH needs a body or SIP-If-Match"}
	case len(all) >= maxPublications && lasts > 0:
		entry.Key = slices.MinFunc(all, func(a, b published) int { return a.Expires.Compare(b.Expires) }).Key
	default:
		entry.ID = rand.Text()
	}
	// Some phones repeat the body in each refresh, which must not override a later change at another phone.
	if state.Status != "" && state != entry.Value.Presence {
		entry.Value.Presence, entry.Value.Modified = state, now
	}
	entry.Value.ETag = rand.Text()
	var err error
	if lasts == 0 {
		err = p.table.Delete(entry.Key)
	} else {
		err = p.table.Put(entry.Key, entry.Value, now.Add(lasts))
	}
	if err != nil {
		return signaling.Response{Status: 500, RetryAfter: time.Minute, Warning: err.Error()}
	}
	headers := []signaling.Header{{Name: "SIP-ETag", Value: entry.Value.ETag}, {Name: "Expires", Value: seconds(lasts)}}
	return signaling.Response{Status: 200, Headers: headers}
}
