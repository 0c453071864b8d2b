package standby

import (
	"bytes"
	"compress/flate"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/cluster/serviceaddress"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

const (
	// window is that of DEFLATE. Checkpoints resemble one another, so each batch is compressed with the end of the stream before it.
	window = 32 << 10
	// maxBatch bounds a batch after decompression.
	maxBatch = 8 << 20
)

// packet carries a batch. Its JSON is the format between nodes, as is that of batch.
type packet struct {
	Stream string `json:"Stream"`
	Number uint64 `json:"Number"` // from 1 on
	Data   []byte `json:"Data"`
}

// batch has a site's changes. A stream begins with all that the site has.
type batch struct {
	Calls    map[store.CallID]json.RawMessage `json:"Calls,omitempty"` // checkpoints
	Ended    []store.CallID                   `json:"Ended,omitempty"`
	Bindings []registrar.Binding              `json:"Bindings,omitempty"`
	// Subscriptions are records of package notifier, also deleted ones.
	Subscriptions []officestate.Record `json:"Subscriptions,omitempty"`
	// Partial is set if changes of calls are left for a later batch.
	Partial bool    `json:"Partial,omitempty"`
	Site    profile `json:"Site"`
}

// profile is what a standby site needs to know about the site that it protects.
type profile struct {
	Timeout time.Duration `json:"Timeout"` // see siteloss.Timing
	// Witnesses are the third sites that it reaches. It fences no calls while it does, so a takeover needs an answer from one.
	Witnesses []string `json:"Witnesses,omitempty"`
	// SIP has addresses at which callers reach it, besides those that gossip knows.
	SIP []netip.AddrPort `json:"SIP,omitempty"`
	// Addresses are the service addresses that follow its calls, by their node.
	Addresses map[string][]serviceaddress.Address `json:"Addresses,omitempty"`
}

type encoder struct {
	last   packet
	buffer bytes.Buffer
	writer *flate.Writer
}

func newEncoder() *encoder {
	e := &encoder{last: packet{Stream: rand.Text()}}
	e.writer, _ = flate.NewWriter(&e.buffer, flate.DefaultCompression) // fails only for an unknown level
	return e
}

func (e *encoder) encode(b batch) (packet, error) {
	e.buffer.Reset()
	err := errors.Join(json.NewEncoder(e.writer).Encode(b), e.writer.Flush())
	e.last.Number, e.last.Data = e.last.Number+1, bytes.Clone(e.buffer.Bytes())
	return e.last, err
}

var (
	errRepeated = errors.New("the batch has arrived before")
	errGap      = errors.New("the stream lacks earlier batches")
)

type decoder struct {
	stream  string
	number  uint64
	history []byte
}

func (d *decoder) decode(p packet) (b batch, err error) {
	switch {
	case p.Stream == d.stream && p.Number <= d.number:
		return b, errRepeated
	case p.Number == 1:
		*d = decoder{stream: p.Stream}
	case p.Stream != d.stream || p.Number != d.number+1:
		return b, errGap
	}
	text, err := io.ReadAll(io.LimitReader(flate.NewReaderDict(bytes.NewReader(p.Data), d.history), maxBatch))
	if err == nil || errors.Is(err, io.ErrUnexpectedEOF) { // the stream goes on
		err = json.Unmarshal(text, &b)
	}
	if err != nil {
		return b, fmt.Errorf("read batch %d: %w", p.Number, err)
	}
	d.number, d.history = p.Number, append(d.history, text[max(0, len(text)-window):]...)
	d.history = d.history[max(0, len(d.history)-window):]
	return b, nil
}
