package captions

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/callflow/captions/recognizer"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/store"
)

// Caption is a line of text for participants. Its JSON is the format between nodes, and to browsers.
type Caption struct {
	ID    string              `json:"id"` // a later caption with the same id replaces this one
	From  store.ParticipantID `json:"from"`
	Name  string              `json:"name"` // as guests may see it
	Text  string              `json:"text"`
	Final bool                `json:"final,omitempty"`
	At    time.Time           `json:"at"`
}

// Delivery is a caption for some participants at one node.
type Delivery struct {
	Caption Caption               `json:"Caption"`
	To      []store.ParticipantID `json:"To"`
}

// Config is what a Service depends on.
type Config struct {
	Place      store.Place
	Recognizer *recognizer.Service
	Events     *events.Hub
	// Append adds a line to a transcript. It must not need the database.
	Append func(context.Context, store.SpokenLine) error
	// Send calls Service.Show at another node. It is nil outside a cluster.
	Send   func(context.Context, store.Place, []Delivery) error
	Logger hclog.Logger
}

// Service has the captions of a node. Any goroutine may use it. Create it with New, and call Close after the recognizer has stopped.
type Service struct {
	config Config
	outbox *outbox

	mu      sync.Mutex
	readers map[store.ParticipantID]*reader
}

type reader struct{ show func(Caption) }

// New returns the service of a node.
func New(c Config) *Service {
	return &Service{config: c, outbox: newOutbox(c.Send, c.Logger), readers: map[store.ParticipantID]*reader{}}
}

// Close waits for the captions that are on their way to other nodes.
func (s *Service) Close() { s.outbox.senders.Wait() }

// Offered reports whether this node has a recognizer. s may be nil.
func (s *Service) Offered() bool { return s != nil && s.config.Recognizer.Configured() }

// Subscribe has show called with the captions for a participant of this node, until cancel is called. show must not block.
func (s *Service) Subscribe(id store.ParticipantID, show func(Caption)) (cancel func()) {
	r := &reader{show}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.readers[id] = r
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.readers[id] == r {
			delete(s.readers, id)
		}
	}
}

// Show gives captions to those of their participants who have subscribed here.
func (s *Service) Show(deliveries ...Delivery) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, d := range deliveries {
		for _, id := range d.To {
			if r := s.readers[id]; r != nil {
				r.show(d.Caption)
			}
		}
	}
}

// deliver sends a caption to participants at any nodes. It does not wait.
func (s *Service) deliver(customer store.CustomerID, c Caption, to map[store.Place][]store.ParticipantID) {
	for node, ids := range to {
		if node == s.config.Place || s.config.Send == nil {
			s.Show(Delivery{c, ids})
		} else {
			s.outbox.put(customer, node, Delivery{c, ids})
		}
	}
}
