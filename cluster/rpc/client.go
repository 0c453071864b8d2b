package rpc

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/internal/tcp"
)

const (
	// pingAfter is the idle time before an HTTP/2 ping, and pingTime is the ping's timeout. RPCs sent into a partition must not make later
	// ones wait for TCP.
	pingAfter = time.Second
	pingTime  = 5 * time.Second // a busy machine is not a cut
	dialTime  = 2 * time.Second
)

// Addresses returns a node's RPC address as HOST:PORT. It must not block.
type Addresses func(node certs.Identity) (addr string, known bool)

// Client makes RPCs to other nodes. Create one with NewClient. It is safe for concurrent use.
type Client struct {
	self        certs.Identity
	bundle      *certs.Bundle
	addresses   Addresses
	codes       Codes
	dialer      tcp.Dialer
	pools       pools
	generations sync.Map                           // by node: the last generationHeader from it
	isSilent    func(net.Conn, time.Duration) bool // tcp.IsSilent, except in tests
}

// NewClient returns a client with the identity of bundle. dialer may have a local address.
func NewClient(bundle *certs.Bundle, addresses Addresses, codes Codes, dialer tcp.Dialer) *Client {
	c := &Client{self: bundle.Identity(), bundle: bundle, addresses: addresses, codes: codes, dialer: dialer, isSilent: tcp.IsSilent}
	c.pools.bySite, c.pools.newTransport = map[string]*pool{}, c.newTransport
	return c
}

func (c *Client) newTransport() *http.Transport {
	protocols := new(http.Protocols)
	protocols.SetHTTP2(true)
	return &http.Transport{
		Protocols: protocols, IdleConnTimeout: idleTime,
		HTTP2: &http.HTTP2Config{SendPingTimeout: pingAfter, PingTimeout: pingTime},
		DialTLSContext: func(ctx context.Context, _, host string) (net.Conn, error) {
			return c.dial(ctx, host, c.dialer)
		},
	}
}

// Close closes the idle connections.
func (c *Client) Close() { c.pools.closeIdle() }

// host is the node in a URL: connections are kept by it.
func host(node certs.Identity) string { return node.Node + "." + node.Site }

// dial connects to the node that a URL's host names.
func (c *Client) dial(ctx context.Context, hostPort string, dialer tcp.Dialer) (net.Conn, error) {
	name, _, err := net.SplitHostPort(hostPort)
	if err != nil {
		return nil, err
	}
	nodeName, site, _ := strings.Cut(name, ".")
	node := certs.Identity{Cluster: c.self.Cluster, Site: site, Node: nodeName}
	addr, known := c.addresses(node)
	if !known {
		return nil, fmt.Errorf("no address of %s is known", node)
	}
	config := c.bundle.ClientTLS(certs.Only(node))
	config.NextProtos = []string{"h2"}
	config.ServerName = name
	if site != c.self.Site {
		dialer = tcp.SmallSegments(dialer)
	}
	ctx, cancel := context.WithTimeout(ctx, dialTime)
	defer cancel()
	return tcp.DialTLS(ctx, dialer, addr, config)
}

// Ping checks that a node responds. It retries as Ask does.
func (c *Client) Ping(ctx context.Context, node certs.Identity) error {
	return again(ctx, func() error {
		_, err := c.do(ctx, node, pingPath, nil)
		return err
	})
}

// Ask is [Call] for idempotent RPCs: it retries once if the connection breaks before the response. The connection may have been
// dead for a long time, so that the node never received the request.
func Ask[Req, Resp any](ctx context.Context, c *Client, node certs.Identity, method string, req Req) (resp Resp, err error) {
	err = again(ctx, func() error {
		resp, err = Call[Req, Resp](ctx, c, node, method, req)
		return err
	})
	return resp, err
}

// again asks once more if there is time for that.
func again(ctx context.Context, ask func() error) error {
	err := ask()
	if errors.Is(err, ErrUnreachable) && ctx.Err() == nil {
		err = ask()
	}
	return err
}

// Call invokes a method at a node. Transport failures match [ErrUnreachable]; errors from the node are an *Error.
func Call[Req, Resp any](ctx context.Context, c *Client, node certs.Identity, method string, req Req) (Resp, error) {
	var resp Resp
	body, err := json.Marshal(req)
	if err != nil {
		return resp, fmt.Errorf("encoding the request %s: %w", method, err)
	}
	answer, err := c.do(ctx, node, prefix+method, body)
	if err != nil {
		return resp, fmt.Errorf("%s at %s/%s: %w", method, node.Site, node.Node, err)
	}
	if err := json.Unmarshal(answer, &resp); err != nil {
		return resp, fmt.Errorf("%s at %s/%s: reading the response: %w: %w", method, node.Site, node.Node, ErrUnreachable, err)
	}
	return resp, nil
}

// Send is [Call] for a method whose response is empty.
func Send(ctx context.Context, c *Client, node certs.Identity, method string, req any) error {
	_, err := Call[any, struct{}](ctx, c, node, method, req)
	return err
}

// request is an encoded RPC.
type request struct {
	node   certs.Identity
	path   string
	body   []byte
	header http.Header // may be nil
}

func (c *Client) do(ctx context.Context, node certs.Identity, path string, body []byte) ([]byte, error) {
	q := request{node: node, path: path, body: body}
	if node.Site != c.self.Site {
		return c.crossWAN(ctx, q)
	}
	return c.exchange(ctx, c.pools.of(node.Site), q, &requestConn{})
}

// exchange sends a request once, and notes its connection in conn.
func (c *Client) exchange(ctx context.Context, p *pool, q request, conn *requestConn) ([]byte, error) {
	defer p.closeIfRetired()
	ctx = conn.follow(ctx, c.bundle)
	defer conn.stop()
	target := url.URL{Scheme: "https", Host: host(q.node), Path: q.path}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, target.String(), bytes.NewReader(q.body))
	if err != nil {
		return nil, err
	}
	// net/http would send it again by itself otherwise, if a connection breaks.
	r.GetBody = nil
	maps.Copy(r.Header, q.header)
	if time.Now().Before(p.announceUntil) {
		r.Header.Set(reconnectedHeader, "1")
	}
	if deadline, ok := ctx.Deadline(); ok {
		r.Header.Set(timeoutHeader, strconv.FormatInt(max(time.Until(deadline).Milliseconds(), 1), 10))
	}
	if token := tokenToSend(ctx); token != "" {
		r.Header.Set(tokenHeader, token)
	}
	resp, err := p.transport.RoundTrip(r)
	if err != nil {
		return nil, unreachable(err)
	}
	defer resp.Body.Close()
	if generation := resp.Header.Get(generationHeader); generation != "" {
		c.generations.Store(q.node, generation)
	}
	answer, err := io.ReadAll(io.LimitReader(resp.Body, maxBody+1))
	if err == nil && len(answer) > maxBody {
		err = fmt.Errorf("the response has more than %d bytes", maxBody)
	}
	if err != nil {
		return nil, unreachable(err)
	}
	switch resp.StatusCode {
	case http.StatusOK, http.StatusNoContent:
		return answer, nil
	case http.StatusUnprocessableEntity:
		var f failure
		if err := json.Unmarshal(answer, &f); err == nil {
			if f.Code == codeRevoked {
				return nil, c.refused(f)
			}
			return nil, c.codes.read(f)
		}
	}
	return nil, fmt.Errorf("%w: HTTP status %s", ErrUnreachable, resp.Status)
}

// refused is for a node that learns from another that its certificate is revoked.
func (c *Client) refused(f failure) error {
	lists, err := c.bundle.ReadLists(f.Lists)
	if err == nil {
		_, err = c.bundle.Learn(lists)
	}
	return errors.Join(f.refusal(), err)
}

func unreachable(err error) error { return fmt.Errorf("%w: %w", ErrUnreachable, err) }
