package mirror

import (
	"context"
	"encoding/json"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Transport reaches the other nodes.
type Transport interface {
	// Peers lists them in the order in which they should be this node's standby.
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
}

const (
	// pieceSize stays below the 1 MiB of an RPC after encoding.
	pieceSize = 512 << 10
	// rpcTimeout is for one piece on a slow link.
	rpcTimeout = 5 * time.Second
	// interval is the pause between shipments, and between retries.
	interval = time.Second
)
