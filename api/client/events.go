package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"iter"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/conclave-voice/conclave/internal/socket"
)

// maxEvent bounds a message, in bytes.
const maxEvent = 1 << 20

// Events reads the stream of events, as messages in JSON. It ends with an error: also when ctx is done.
func (c *Client) Events(ctx context.Context, query url.Values) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		conn, err := c.openEvents(ctx, query)
		if err != nil {
			yield(nil, err)
			return
		}
		defer conn.Close()
		defer context.AfterFunc(ctx, conn.Close)()
		for {
			message, _, err := conn.Read()
			if err != nil {
				yield(nil, fmt.Errorf("read events: %w", err))
			}
			if err != nil || !yield(message, nil) {
				return
			}
		}
	}
}

func (c *Client) openEvents(ctx context.Context, query url.Values) (*socket.Conn, error) {
	address, header := c.base.JoinPath("/api/v1/events"), http.Header{}
	dial := (&net.Dialer{}).DialContext
	if address.Scheme == "https" { // with the certificates that this client trusts
		secure := &tls.Dialer{}
		if t, set := c.http.Transport.(*http.Transport); set && t.TLSClientConfig != nil {
			secure.Config = t.TLSClientConfig.Clone()
			secure.Config.NextProtos = nil // HTTP/2 has no upgrade
		}
		dial, address.Host = secure.DialContext, net.JoinHostPort(address.Hostname(), cmp.Or(address.Port(), "443"))
	}
	address.Scheme, address.RawQuery = "ws", query.Encode()
	address.Path = "/" + strings.TrimPrefix(address.Path, "/")
	if c.token != "" {
		header.Set("Authorization", "Bearer "+c.token)
	}
	conn, err := socket.Dial(ctx, dial, address, "", header, maxEvent)
	if err == nil {
		return conn, nil
	}
	var told *Error // a plain request learns what is wrong
	if _, why := Get[struct{}](ctx, c, "/events", query); why != nil &&
		(!errors.As(why, &told) || told.Status != http.StatusUpgradeRequired) {
		return nil, why
	}
	return nil, err
}
