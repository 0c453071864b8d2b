package ladder

import (
	"cmp"
	"context"
	"crypto/rand"
	"strings"

	"github.com/conclave-voice/conclave/sip/signaling"
)

// Dial makes calls; a method of a signaling.Endpoint.
type Dial func(context.Context, signaling.DialRequest, signaling.DialogHandler) (*signaling.Dialog, []byte, error)

// Dials has the messages of the calls that are made belong to the log's call. kind is that of whom they go to.
func (l *Log) Dials(dial Dial, kind string) Dial {
	if l == nil {
		return dial
	}
	return func(ctx context.Context, r signaling.DialRequest, h signaling.DialogHandler) (*signaling.Dialog, []byte, error) {
		r.CallID = cmp.Or(r.CallID, rand.Text())
		l.Follow(r.CallID, Peer{Kind: kind, Name: hostOf(r.Target), Carrier: r.Carrier, CallID: r.CallID})
		return dial(ctx, r, h)
	}
}

// hostOf is that of a URI, without its port.
func hostOf(uri string) string {
	host := uri[strings.LastIndexByte(uri, '@')+1:]
	host = strings.TrimPrefix(strings.TrimPrefix(host, "sips:"), "sip:")
	host, _, _ = strings.Cut(host, ";")
	if strings.HasPrefix(host, "[") {
		host, _, _ = strings.Cut(host[1:], "]")
		return host
	}
	host, _, _ = strings.Cut(host, ":")
	return host
}
