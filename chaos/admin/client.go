package admin

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"
)

// Client sends requests to one node. It is safe for concurrent use, and needs no closing.
type Client struct {
	url, token  string
	web         *http.Client
	unavailable error
}

// New returns a client for the node at a URL such as http://10.1.0.1:8080.
//
// Each request has its own connection. A kept one might have been broken by an earlier fault, and would fail a request to a healthy node.
func New(url, token string, dial func(ctx context.Context, network, address string) (net.Conn, error)) Client {
	return Client{url: strings.TrimSuffix(url, "/") + "/api/v1", token: token,
		web: &http.Client{Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}}
}

// Unavailable returns a client whose requests all fail with err.
func Unavailable(err error) Client { return Client{unavailable: err} }

// Do sends a request, and discards the response.
func (c Client) Do(ctx context.Context, r Request) error {
	_, err := c.Bytes(ctx, r)
	return err
}

// Decode sends a request, and decodes the JSON of the response into out.
func (c Client) Decode(ctx context.Context, r Request, out any) error {
	body, err := c.Bytes(ctx, r)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(body, out); err != nil {
		return fmt.Errorf("read the response to %s: %w", r, err)
	}
	return nil
}

// responseTimeout does not apply to uploads, because an import of thousands of rows over a slow WAN takes longer.
const responseTimeout = time.Minute

// Bytes sends a request, and returns the body of the response. Any status but 2xx is an error.
func (c Client) Bytes(ctx context.Context, r Request) ([]byte, error) {
	if r.file == nil {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, responseTimeout)
		defer cancel()
	}
	body, err := c.exchange(ctx, r)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", r, err)
	}
	return body, nil
}

func (c Client) exchange(ctx context.Context, r Request) (body []byte, err error) {
	if c.unavailable != nil {
		return nil, c.unavailable
	}
	content, contentType := r.file, "application/octet-stream"
	if r.fields != nil {
		contentType = "application/json"
		if content, err = json.Marshal(r.fields); err != nil {
			return nil, err
		}
	}
	request, err := http.NewRequestWithContext(ctx, r.method, c.url+r.path, bytes.NewReader(content))
	if err != nil {
		return nil, err
	}
	if content != nil {
		request.Header.Set("Content-Type", contentType)
	}
	if c.token != "" {
		request.Header.Set("Authorization", "Bearer "+c.token)
	}
	response, err := c.web.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if body, err = io.ReadAll(response.Body); err != nil || response.StatusCode/100 == 2 {
		return body, err
	}
	p := &problem{status: response.StatusCode, Detail: http.StatusText(response.StatusCode)}
	_ = json.Unmarshal(body, p) // a proxy's page has no details
	return nil, p
}

// problem is an unsuccessful response (RFC 9457).
type problem struct {
	status int
	Detail string
	Errors []struct{ Location, Message string }
}

func (p *problem) Error() string {
	text := fmt.Sprint(p.status, " ", p.Detail)
	for _, e := range p.Errors {
		text += fmt.Sprintf("; %s: %s", e.Location, e.Message)
	}
	return text
}

// Unsupported reports whether a request was refused because its node, or another one of the cluster, is too old for a path or a field.
func Unsupported(err error) bool {
	p, refused := errors.AsType[*problem](err)
	says := func(text string) bool { return strings.Contains(p.Error(), text) }
	return refused && (says("unknown path") || says("unexpected property") || says("upgrade it first"))
}
