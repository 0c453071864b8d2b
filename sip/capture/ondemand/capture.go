package ondemand

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

const (
	// MaxCaptures may exist at once, running or not.
	MaxCaptures = 8
	// MaxDuration is the longest that one runs, and Retention how long it is kept afterwards.
	MaxDuration, Retention = time.Hour, 24 * time.Hour
	// The size of a capture is bounded at each node, and in all, because one node merges the parts in its memory.
	maxNodeBytes, maxTotalBytes = 8 << 20, 64 << 20
)

// The errors of a Coordinator.
var (
	ErrNotFound = errors.New("no reachable node has this capture: it may have expired, or been removed or erased")
	ErrTooMany  = fmt.Errorf("there are %d captures already: remove one first", MaxCaptures)
	ErrTransfer = errors.New("a node did not deliver its part of the capture: try again")
)

// ID is a UUIDv7.
type ID string

// Target is what an operator has asked for.
type Target struct {
	User    string `json:"user,omitempty"`
	Number  string `json:"number,omitempty"`
	Carrier string `json:"carrier,omitempty"`
	Address string `json:"address,omitempty"`
	// Customer and UserKey are those of User, by which an erasure finds the capture.
	Customer store.CustomerID `json:"customer,omitempty"`
	UserKey  string           `json:"userKey,omitempty"`
}

// Spec describes a capture to all nodes.
type Spec struct {
	ID        ID        `json:"id"`
	Target    Target    `json:"target"`
	Filter    Filter    `json:"filter"`
	Start     time.Time `json:"start"`
	End       time.Time `json:"end"`
	NodeBytes int       `json:"nodeBytes"`
	// Nodes are those at the start, so that one that has left since is missed.
	Nodes []store.Place `json:"nodes"`
}

// Expiry is when the capture is deleted.
func (s Spec) Expiry() time.Time { return s.End.Add(Retention) }

// part is the state of a capture at one node.
type part struct {
	Spec      Spec `json:"spec"`
	Messages  int  `json:"messages"`
	Erased    int  `json:"erased"`
	Truncated bool `json:"truncated"`
	Running   bool `json:"running"` // by the clock of its node, when that reports it
}

// message is a captured one. It does not change.
type message struct {
	Seq     int            `json:"seq"` // from 1, within its part
	At      time.Time      `json:"at"`
	Network string         `json:"network"`
	From    netip.AddrPort `json:"from"`
	To      netip.AddrPort `json:"to"`
	Text    []byte         `json:"text"`

	dialog *dialog     // set in a Recorder
	node   store.Place // set in a File
}

// messageOverhead covers a message's other fields, in memory and in JSON.
const messageOverhead = 256

// Capture is the sum of the parts.
type Capture struct {
	Spec
	Running bool
	// Messages counts one between two nodes at both.
	Messages, Erased int
	Truncated        []string // the names of the nodes that have reached the size limit
	Missing          []Missing

	holders []node
}

// Missing is a node whose messages a capture lacks.
type Missing struct {
	Node    store.Place
	Problem string
}

// Warnings says what the capture lacks.
func (c Capture) Warnings() (all []string) {
	for _, m := range c.Missing {
		all = append(all, fmt.Sprintf("the messages of node %s at site %s are missing: %s", m.Node.Node, m.Node.Site, m.Problem))
	}
	if len(c.Truncated) > 0 {
		all = append(all, "the capture is truncated: it reached its size limit at "+strings.Join(c.Truncated, ", "))
	}
	if c.Erased > 0 {
		all = append(all, fmt.Sprintf("an erasure of personal data has removed %d of the messages", c.Erased))
	}
	return all
}
