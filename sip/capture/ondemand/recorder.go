package ondemand

import (
	"context"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sip/capture/siptext"
	"github.com/conclave-voice/conclave/store"
)

const (
	tidyInterval = 5 * time.Second
	// pageBytes keeps a page within the size of an RPC's response, in base64 and with one more message.
	pageBytes = 512 << 10
)

// Config has a Recorder's dependencies.
type Config struct {
	Place store.Place
	Clock clockwork.Clock
	// IsOwn reports whether an address is this machine's.
	IsOwn func(netip.Addr) bool
	// CustomerOf returns the customer who has a user name or a number, or "".
	CustomerOf func(ctx context.Context, party string) (store.CustomerID, error)
	// Correlation is as in package capture, and may be nil. With it, the later legs of a call follow the first.
	Correlation func(raw []byte) string
}

// Recorder holds a node's parts of all captures. It is safe for concurrent use.
type Recorder struct {
	config  Config
	running atomic.Pointer[[]*recording] // nil if there are none

	mu         sync.Mutex // also of each recording
	recordings []*recording
}

// recording is a part with its messages.
type recording struct {
	part
	size int // it does not shrink by an erasure
	// messages is appended to or replaced, so a copy of the slice can be read without the lock.
	messages   []message
	dialogs    map[string]*dialog // by Call-ID
	attributed int                // the Seq of the last message whose customers are known
}

// dialog is shared by the messages with one Call-ID.
type dialog struct {
	customers  []store.CustomerID
	localNames []string // of its parties that are users in a SIP domain
}

// NewRecorder returns one without captures. Run it.
func NewRecorder(c Config) *Recorder { return &Recorder{config: c} }

// Message offers a SIP message to the running captures. It does not block.
func (r *Recorder) Message(network string, from, to netip.AddrPort, raw []byte) {
	if running := r.running.Load(); running != nil {
		r.record(*running, message{At: r.config.Clock.Now().UTC(), Network: network, From: from, To: to}, raw)
	}
}

// record matches and masks without the lock, which all the node's SIP would wait for.
func (r *Recorder) record(running []*recording, m message, raw []byte) {
	start, headers, _ := siptext.Split(raw)
	callID, firstLeg := string(siptext.Header(headers, "Call-ID", "i")), string(siptext.Header(headers, "X-CID"))
	if firstLeg == "" && r.config.Correlation != nil {
		firstLeg = r.config.Correlation(raw)
	}
	for _, c := range running {
		if f := &c.Spec.Filter; r.follows(c, callID, firstLeg) || f.matchesEnds(m.From, m.To, r.config.IsOwn) || f.matchesText(start, headers) {
			if m.Text == nil {
				m.Text = siptext.Masked(raw)
			}
			r.add(c, callID, m)
		}
	}
}

func (r *Recorder) follows(c *recording, callID, firstLeg string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return c.dialogs[callID] != nil || c.dialogs[firstLeg] != nil
}

func (r *Recorder) add(c *recording, callID string, m message) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !c.runs(m.At) {
		return
	}
	if c.size += len(m.Text) + len(callID) + messageOverhead; c.size > c.Spec.NodeBytes {
		c.Truncated, c.Spec.End = true, m.At
		r.refresh()
		return
	}
	if m.dialog = c.dialogs[callID]; m.dialog == nil {
		m.dialog = &dialog{}
	}
	if callID != "" {
		c.dialogs[callID] = m.dialog
	}
	c.Messages++
	m.Seq = c.Messages + c.Erased
	c.messages = append(c.messages, m)
}

func (c *recording) runs(now time.Time) bool { return !c.Truncated && now.Before(c.Spec.End) }

// after returns the messages that follow a Seq.
func (c *recording) after(seq int) []message {
	i, _ := slices.BinarySearchFunc(c.messages, seq+1, func(m message, seq int) int { return m.Seq - seq })
	return c.messages[i:]
}

// refresh deletes the expired captures, and publishes the running ones. The caller has the lock.
func (r *Recorder) refresh() {
	now := r.config.Clock.Now()
	r.recordings = slices.DeleteFunc(r.recordings, func(c *recording) bool { return !now.Before(c.Spec.Expiry()) })
	if running := slices.DeleteFunc(slices.Clone(r.recordings), func(c *recording) bool { return !c.runs(now) }); len(running) > 0 {
		r.running.Store(&running)
	} else {
		r.running.Store(nil)
	}
}

// current returns the captures that have not expired.
func (r *Recorder) current() []*recording {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.refresh()
	return slices.Clone(r.recordings)
}

// Run deletes expired captures and finds the customers of new dialogs, until ctx is done.
func (r *Recorder) Run(ctx context.Context) error {
	for pacing.Sleep(ctx, pacing.Aligned(r.config.Clock), tidyInterval) {
		for _, c := range r.current() {
			r.attribute(ctx, c)
		}
	}
	return nil
}

// find returns a capture, or nil. The caller has the lock.
func (r *Recorder) find(id ID) *recording {
	if i := slices.IndexFunc(r.recordings, func(c *recording) bool { return c.Spec.ID == id }); i >= 0 {
		return r.recordings[i]
	}
	return nil
}

// remove deletes a capture, if it exists. The caller has the lock.
func (r *Recorder) remove(id ID) {
	r.recordings = slices.DeleteFunc(r.recordings, func(c *recording) bool { return c.Spec.ID == id })
	r.refresh()
}

func (r *Recorder) place() store.Place { return r.config.Place }

func (r *Recorder) apply(_ context.Context, k command) (parts []part, _ error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if k.Start != nil && r.find(k.Start.ID) == nil && len(r.recordings) < MaxCaptures {
		r.recordings = append(r.recordings, &recording{part: part{Spec: *k.Start}, dialogs: map[string]*dialog{}})
	}
	if c, now := r.find(k.Stop), r.config.Clock.Now().UTC(); c != nil && now.Before(c.Spec.End) {
		c.Spec.End = now
	}
	r.remove(k.Remove)
	for _, c := range r.recordings {
		p := c.part
		p.Running = c.runs(r.config.Clock.Now())
		parts = append(parts, p)
	}
	return parts, nil
}

func (r *Recorder) read(_ context.Context, at cursor) (page, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.find(at.Capture)
	if c == nil {
		return page{}, ErrNotFound
	}
	rest, count := c.after(at.After), 0
	for size := 0; count < len(rest) && size < pageBytes; count++ {
		size += len(rest[count].Text) + messageOverhead
	}
	return page{Messages: rest[:count], More: count < len(rest)}, nil
}
