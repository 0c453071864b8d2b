package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
)

// Client sends API requests to one node. It is safe for concurrent use.
type Client struct {
	base  *url.URL
	token string
	http  *http.Client
	// FromNodes is called for each response that comes from the nodes because the database is unavailable. It may be nil.
	FromNodes func(v1.FromNodes)
}

// New makes a client for the node at address, such as http://127.0.0.1:8080. The token
// may be empty where the node asks for none.
func New(address, token string) (*Client, error) {
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	base, err := url.Parse(address)
	if err != nil || base.Scheme != "http" && base.Scheme != "https" || base.Host == "" {
		return nil, fmt.Errorf("invalid API address %q; write http://HOST:PORT or https://HOST:PORT", address)
	}
	return &Client{base: base, token: token, http: &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse // the token is for this node
	}}}, nil
}

// Error is an unsuccessful response.
type Error struct {
	Status int
	Detail string
}

func (e *Error) Error() string { return e.Detail }

// IsNotFound reports whether an error means that the requested object does not exist.
func IsNotFound(err error) bool {
	var e *Error
	return errors.As(err, &e) && e.Status == http.StatusNotFound
}

var errNoNode = errors.New("cannot connect to a node")

// MayHaveWorked reports whether a request may have been carried out despite its error.
func MayHaveWorked(err error) bool {
	if refused, is := errors.AsType[*Error](err); is {
		return refused.Status >= http.StatusInternalServerError
	}
	return !errors.Is(err, errNoNode)
}

// answerTime is the timeout of all responses but streams.
const answerTime = time.Minute

// Get reads one resource. The path is below /api/v1; escape its parts with Path.
func Get[T any](ctx context.Context, c *Client, path string, query url.Values) (T, error) {
	var out T
	err := c.exchange(ctx, http.MethodGet, path, query, nil, &out)
	return out, err
}

// Send sends a change, and decodes the response into out unless that is nil. body may be nil.
func Send(ctx context.Context, c *Client, method, path string, body, out any) error {
	return c.exchange(ctx, method, path, nil, body, out)
}

// List reads a list to its end, page by page.
func List[T any](ctx context.Context, c *Client, path string, query url.Values) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		q := url.Values{}
		maps.Copy(q, query)
		for {
			page, err := Get[v1.Page[T]](ctx, c, path, q)
			if err != nil {
				yield(*new(T), err)
				return
			}
			for _, item := range page.Items {
				if !yield(item, nil) {
					return
				}
			}
			if page.Next == "" {
				return
			}
			q.Set("after", page.Next)
		}
	}
}

// Stream copies a response to w as it arrives. A truncated response is an error.
func (c *Client) Stream(ctx context.Context, path string, query url.Values, w io.Writer) error {
	return c.stream(ctx, http.MethodGet, path, query, nil, w)
}

// ExportPersonalData is Stream for the ZIP file with a subject's data.
func (c *Client) ExportPersonalData(ctx context.Context, subject v1.Subject, w io.Writer) error {
	return c.stream(ctx, http.MethodPost, "/personal-data/export", nil, subject, w)
}

func (c *Client) stream(ctx context.Context, method, path string, query url.Values, body any, w io.Writer) error {
	res, err := c.do(ctx, method, path, query, body)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if _, err := io.Copy(w, res.Body); err != nil {
		return fmt.Errorf("the response was cut short: %w", err)
	}
	return nil
}

// Upload sends a file, and decodes the response into out.
func (c *Client) Upload(ctx context.Context, path string, query url.Values, file io.Reader, out any) error {
	res, err := c.do(ctx, http.MethodPost, path, query, file)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if err := json.NewDecoder(res.Body).Decode(out); err != nil {
		return fmt.Errorf("read the response of %s: %w", path, err)
	}
	return nil
}

func (c *Client) exchange(ctx context.Context, method, path string, query url.Values, body, out any) error {
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	res, err := c.do(ctx, method, path, query, body)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if out == nil || res.StatusCode == http.StatusNoContent {
		return nil
	}
	if err := json.NewDecoder(res.Body).Decode(out); err != nil {
		return fmt.Errorf("read the response of %s %s: %w", method, path, err)
	}
	if from, ok := out.(interface{ Told() *v1.FromNodes }); ok && from.Told() != nil && c.FromNodes != nil {
		c.FromNodes(*from.Told())
	}
	return nil
}

// do sends a request, and turns an unsuccessful response into an Error.
func (c *Client) do(ctx context.Context, method, path string, query url.Values, body any) (*http.Response, error) {
	target := strings.TrimSuffix(c.base.String(), "/") + "/api/v1" + path
	if len(query) > 0 {
		target += "?" + query.Encode()
	}
	content, isFile := body.(io.Reader)
	if body != nil && !isFile {
		text, err := json.Marshal(body)
		if err != nil {
			return nil, fmt.Errorf("encode the request %s %s: %w", method, path, err)
		}
		content = bytes.NewReader(text)
	}
	req, err := http.NewRequestWithContext(ctx, method, target, content)
	if err != nil {
		return nil, fmt.Errorf("encode the request %s %s: %w", method, path, err)
	}
	if isFile {
		req.Header.Set("Content-Type", "application/octet-stream")
	} else if body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	if c.token != "" {
		req.Header.Set("Authorization", "Bearer "+c.token)
	}
	res, err := c.http.Do(req)
	if err != nil {
		if errors.Is(err, syscall.ECONNREFUSED) {
			return nil, fmt.Errorf("%w at %s; start one with conclave dev, or give its address with --api", errNoNode, c.base.Host)
		}
		return nil, fmt.Errorf("request to the node at %s failed: %w", c.base.Host, explain(err))
	}
	if res.StatusCode >= 200 && res.StatusCode < 300 {
		return res, nil
	}
	defer res.Body.Close()
	return nil, failure(res)
}

// maxProblem is how much of an error's body is read.
const maxProblem = 64 << 10

// failure reads problem details (RFC 9457), or what there is instead of them.
func failure(res *http.Response) error {
	text, _ := io.ReadAll(io.LimitReader(res.Body, maxProblem)) // a partial body is still reported
	if speaksHTTPS(res, text) {
		return &Error{Status: res.StatusCode, Detail: "the node uses HTTPS; begin its address with https://"}
	}
	var p struct {
		Detail string `json:"detail"`
		Errors []struct {
			Message  string `json:"message"`
			Location string `json:"location"`
		} `json:"errors"`
	}
	if json.Unmarshal(text, &p) != nil || p.Detail == "" {
		return &Error{Status: res.StatusCode,
			Detail: "unexpected response " + strconv.Itoa(res.StatusCode) + " " + http.StatusText(res.StatusCode)}
	}
	for _, e := range p.Errors {
		p.Detail += "\n  " + strings.TrimPrefix(strings.TrimPrefix(e.Location, "body."), "query.") + ": " + e.Message
	}
	return &Error{Status: res.StatusCode, Detail: p.Detail}
}

// Path joins parts of a path, each escaped.
func Path(parts ...string) string {
	var b strings.Builder
	for _, p := range parts {
		b.WriteString("/" + url.PathEscape(p))
	}
	return b.String()
}
