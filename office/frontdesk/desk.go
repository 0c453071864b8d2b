package frontdesk

import (
	"context"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/emergency"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/office/colleagues"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/office/messaging"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// CallbackTime is how long after an emergency call its number leads to the caller.
const CallbackTime = 30 * time.Minute

// Config is what a Desk depends on.
type Config struct {
	Node      *call.Node
	Directory directory.Directory
	Users     colleagues.Users
	State     *officestate.State
	Messages  *messaging.Service
	// Email is nil without a mail server.
	Email func(context.Context, mailbox.Email) error
}

// Desk implements emergency.Desk.
type Desk struct {
	config  Config
	calls   officestate.Table[time.Time] // when a user has dialled, by the presented number
	repeats *quota.RateLimiter[repeat]

	mu       sync.RWMutex
	byNumber map[string]map[officestate.Key]bool
}

// New returns the desk of a node.
func New(c Config) *Desk {
	d := &Desk{
		config: c, calls: officestate.NewTable[time.Time](c.State, "emergency-call", officestate.Durable),
		repeats: quota.NewRateLimiter[repeat](repeatInterval, repeatBurst), byNumber: map[string]map[officestate.Key]bool{},
	}
	d.calls.Watch(d.index)
	for _, e := range d.calls.List("", "") {
		d.index(e.Key)
	}
	return d
}

// index follows the change of a record.
func (d *Desk) index(k officestate.Key) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, found := d.calls.Get(k); !found {
		delete(d.byNumber[k.ID], k)
	} else if d.byNumber[k.ID] == nil {
		d.byNumber[k.ID] = map[officestate.Key]bool{k: true}
	} else {
		d.byNumber[k.ID][k] = true
	}
	if len(d.byNumber[k.ID]) == 0 {
		delete(d.byNumber, k.ID)
	}
}

func (d *Desk) Remember(c emergency.Caller) {
	node := d.config.Node
	key := officestate.Key{Customer: c.Customer, Owner: c.User, ID: c.Number}
	if err := d.calls.PutUrgent(key, c.Dialled, node.Clock.Now().Add(CallbackTime)); err != nil {
		node.Logger.Error("saving an emergency caller failed; a callback will go to the number's usual target", "error", err)
	}
}

func (d *Desk) Expects(number string) bool { return d.lastAt(number).Customer != "" }

func (d *Desk) lastAt(number string) (last officestate.Key) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	var latest time.Time
	for k := range d.byNumber[number] {
		if dialled, _ := d.calls.Get(k); dialled.After(latest) {
			last, latest = k, dialled
		}
	}
	return last
}

func (d *Desk) CallerAt(ctx context.Context, number string) (store.SIPUser, store.CustomerID) {
	k := d.lastAt(number)
	users, err := d.config.Users.SearchSIPUsers(ctx, store.UserSearch{Customer: k.Customer, Realm: d.config.Directory.Realm, Key: k.Owner})
	if err != nil || len(users) != 1 {
		return store.SIPUser{}, ""
	}
	return users[0], k.Customer
}
