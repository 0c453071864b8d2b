package notifier

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// handBackBytes of records keep a request within the size limit of an RPC.
const handBackBytes = 256 << 10

// Returned is an inherited subscription on its way back to its home site. Its JSON is the format between nodes.
type Returned struct {
	Customer store.CustomerID `json:"Customer"`
	Owner    string           `json:"Owner"`
	ID       string           `json:"ID"`
	Record   json.RawMessage  `json:"Record"`
}

// Homes returns the sites whose subscriptions this node has inherited, and has not handed back.
func (s *Service) Homes() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Keys(s.table.byHome))
}

// HandBack passes one batch of a site's subscriptions to send, which must have that site call TakeBack. The site may not reach a phone,
// so this node serves each subscription until its phone refuses a NOTIFY. Call probe for that, once the site has had time to send its own.
func (s *Service) HandBack(home string, send func([]Returned) error) (probe func(), _ error) {
	subs, batch := s.nextReturns(home)
	if len(batch) > 0 {
		if err := send(batch); err != nil {
			return nil, err
		}
	}
	each := func(do func(*subscription)) {
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, sub := range subs {
			do(sub)
		}
	}
	each(s.table.unlinkHome)
	return func() { each(s.resend) }, nil
}

// nextReturns leaves out the phones that have registered at this site and respond. Their NAT may soon close the flow to their home.
func (s *Service) nextReturns(home string) (subs []*subscription, batch []Returned) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now, size := s.node.Clock.Now(), 0
	for sub := range s.table.byHome[home] {
		if sub.ending != "" || !sub.Rerouted.IsZero() && !sub.phone.inDoubt(now) {
			continue
		}
		text, _ := json.Marshal(sub.record) // it was decoded from JSON
		subs, batch = append(subs, sub), append(batch, Returned{sub.key.Customer, sub.key.Owner, sub.key.ID, text})
		if size += len(text); size >= handBackBytes {
			break
		}
	}
	return subs, batch
}

// TakeBack divides the subscriptions that another site hands back among some nodes of this one. It is idempotent.
func (s *Service) TakeBack(batch []Returned, nodes []string) error {
	if len(nodes) == 0 {
		return errors.New("no node of the site takes calls")
	}
	if standby := s.node.Replication.Standby; standby != nil && standby.Outcome("", 0).Pending { // fence would undo their precedence
		return errors.New("the node has no contact with its standby site yet")
	}
	for _, returned := range batch {
		var r record
		if err := json.Unmarshal(returned.Record, &r); err != nil {
			return fmt.Errorf("decode subscription %s: %w", returned.ID, err)
		}
		s.inherit(officestate.Key{Customer: returned.Customer, Owner: returned.Owner, ID: returned.ID}, r, nodes)
	}
	return nil
}
