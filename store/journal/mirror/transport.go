package mirror

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Transport reaches the other nodes.
type Transport interface {
	// Peers lists them in the order in which they should be this node's mirror.
	Peers() []Peer
	// Share calls a node's Inbox.Take, and Ship its Vault.Take.
	Share(ctx context.Context, to store.Place, p Piece) error
	Ship(ctx context.Context, to store.Place, c Charges) error
}

// Peer is another node.
type Peer struct {
	store.Place
	Remote    bool // at another site
	Reachable bool
}

// Piece is a part of some lines that fits into one RPC.
type Piece struct {
	Offset int    `json:"offset"`
	Total  int    `json:"total"`
	Data   []byte `json:"data"`
}

// Charges are all that a journal has recorded in a period, by its node's clock. There may be none.
type Charges struct {
	Node     string    `json:"node"`
	Journal  string    `json:"journal"`
	Database string    `json:"database"`
	From     time.Time `json:"from"`
	Until    time.Time `json:"until"`
	// Oldest is the time of the oldest record that the journal has not delivered; zero: there is none.
	Oldest time.Time `json:"oldest,omitzero"`
	// Records is a list of store.XDR in the format of the journal, which later releases read.
	Records json.RawMessage `json:"records,omitempty"`
	// Open are stays in progress that are new or have changed, as of Until. Moved are those that this node will not settle.
	Open  []store.OpenStay      `json:"open,omitempty"`
	Moved []store.ParticipantID `json:"moved,omitempty"`
	// Uptime is Until by the sender's monotonic clock.
	Uptime time.Duration `json:"uptime,omitzero"`
}

func (c Charges) journal() store.JournalID { return store.JournalID{Node: c.Node, ID: c.Journal} }

func (c Charges) records() (records []store.XDR, err error) {
	if len(c.Records) == 0 {
		return nil, nil
	}
	if err := json.Unmarshal(c.Records, &records); err != nil {
		return nil, fmt.Errorf("read the charges of node %s: %w", c.Node, err)
	}
	for i, x := range records {
		if string(x.Quality) == "null" {
			records[i].Quality = nil
		}
	}
	return records, nil
}

const (
	// pieceSize stays below the 1 MiB of an RPC after encoding.
	pieceSize = 512 << 10
	// rpcTimeout is for one piece on a slow link.
	rpcTimeout = 5 * time.Second
	// interval is the pause between shipments, and between retries.
	interval = time.Second
	// roundTime is how often all open stays are sent, so that a mirror finds them among its last shipments.
	roundTime = 10 * time.Minute
)
