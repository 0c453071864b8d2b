package signaling

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"context"
	"fmt"
	"io"
	"mime"
	"net/url"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"
)

// Requests that create no dialog: MESSAGE (RFC 3428), PUBLISH (RFC 3903), and an unsolicited NOTIFY.

var acceptEncodings = Header{"Accept-Encoding", "identity, deflate, gzip"}

// RequestHandler is a Handler that takes a Request.
type RequestHandler interface {
	// ServeRequest runs on a goroutine of its own, and counts as pending (Limits.MaxPending) until it returns.
	ServeRequest(ctx context.Context, r Request) Response
}

// ColleaguesType is the content type of the softphone page's list of colleagues.
const ColleaguesType = "application/conclave-colleagues+json"

// Request is a MESSAGE, a PUBLISH, or an OPTIONS by WebSocket that accepts ColleaguesType. Its results may be kept: they are copies.
type Request struct{ Origin }

// Response is the final response to a Request. Its status may be a success.
type Response struct {
	Status     int
	RetryAfter time.Duration
	Headers    []Header
	Warning    string // as in Rejection
	Body       Body
}

// Response returns the rejection as the response to a Request.
func (r Rejection) Response() Response {
	return Response{Status: r.Status, RetryAfter: r.RetryAfter, Headers: r.Headers, Warning: r.Warning}
}

// asksForColleagues is false for datagrams, which the response would not fit.
func asksForColleagues(r *request) bool {
	return r.method == "OPTIONS" && isWebSocket(r.flow.network()) && r.get("accept") == ColleaguesType
}

// Method is "MESSAGE", "PUBLISH" or "OPTIONS".
func (r Request) Method() string { return strings.Clone(r.tx.method) }

// User is the user part of the Request-URI, without escapes.
func (r Request) User() string {
	user, _ := url.PathUnescape(uriUser(&r.tx.target))
	return strings.Clone(user)
}

// Header returns the first value of a header field, or "".
func (r Request) Header(name string) string { return strings.Clone(r.tx.get(fieldKey(name))) }

// Body is the content of a request.
type Body struct {
	// Type is the media type in lower case, without parameters. It is empty if it is missing or malformed.
	Type    string `json:"Type"`
	Charset string `json:"Charset"`
	Data    []byte `json:"Data"`
}

// NewBody reads the value of a Content-Type.
func NewBody(contentType string, data []byte) Body {
	kind, params, _ := mime.ParseMediaType(contentType)
	b := Body{Type: strings.Clone(kind), Data: data}
	if charset := params["charset"]; isToken(charset) && len(charset) <= 40 { // RFC 2978 section 2.3
		b.Charset = strings.Clone(charset)
	}
	return b
}

// ContentType is the value of the header field.
func (b Body) ContentType() string {
	if b.Charset == "" {
		return b.Type
	}
	return b.Type + ";charset=" + b.Charset
}

// Body returns the decompressed body, or the response that refuses it. limit is in bytes, and applies after decompression.
func (r Request) Body(limit int) (Body, *Response) {
	var content io.Reader = bytes.NewReader(r.tx.body)
	var err error
	switch encoding := strings.ToLower(r.tx.get("content-encoding")); {
	case encoding == "" || encoding == "identity" || len(r.tx.body) == 0:
	case encoding == "deflate":
		content, err = zlib.NewReader(content)
	case encoding == "gzip":
		content, err = gzip.NewReader(content)
	default:
		return Body{}, &Response{Status: 415, Headers: []Header{acceptEncodings}}
	}
	var data []byte
	if err == nil {
		data, err = io.ReadAll(io.LimitReader(content, int64(limit)+1))
	}
	switch {
	case err != nil:
		return Body{}, &Response{Status: 400, Warning: "the body does not match its Content-Encoding"}
	case len(data) > limit:
		return Body{}, &Response{Status: 413, Warning: fmt.Sprintf("the body is larger than %d bytes", limit)}
	}
	return NewBody(r.tx.get("content-type"), data), nil
}

// Messenger is a DialogHandler that may take the MESSAGEs in its dialog.
type Messenger interface {
	// Message runs like RequestHandler.ServeRequest, which gets the request if this returns false.
	Message(ctx context.Context, r Request) (_ Response, taken bool)
}

// serveMessage offers a MESSAGE to the call in whose dialog it has come, if there is one.
func (t *dialogTable) serveMessage(tx *serverTx) (_ Response, taken bool) {
	d := t.find(tx.callID, tx.to.param("tag"))
	if tx.method != "MESSAGE" || d == nil || d.remoteTag() != tx.from.param("tag") || !d.admits(tx.flow) {
		return Response{}, false
	}
	if h, takes := d.handler.(Messenger); takes {
		return h.Message(d.endpoint.tasks.calls, Request{Origin{tx}})
	}
	return Response{}, false
}

// onOutOfDialog otherwise ignores a tag in To: some phones repeat that of our challenge.
func (e *Endpoint) onOutOfDialog(t *serverTx) {
	handler, is := e.handler.(RequestHandler)
	if !is {
		t.reject(405, "", allowHeader)
		return
	}
	e.decide(t, func() {
		res, taken := e.dialogs.serveMessage(t)
		if !taken {
			res = handler.ServeRequest(e.tasks.calls, Request{Origin{t}})
		}
		if res.Status < 300 {
			t.once = false // a retransmission must get this response again, and not be served twice
		}
		headers := Rejection{RetryAfter: res.RetryAfter, Headers: res.Headers, Warning: res.Warning}.headers()
		if len(res.Body.Data) == 0 {
			t.reject(res.Status, "", headers...)
			return
		}
		m := e.response(t.message, res.Status, "", e.statelessTag(t.message), headers...)
		m.AppendHeader(sip.NewHeader("Content-Type", res.Body.ContentType()))
		m.SetBody(res.Body.Data)
		_ = t.respond(m) // it fails if the connection has closed
	})
}

// Send sends a request outside a dialog, and waits for its final response. It uses the addresses, Flow, Path, Headers, CallID and
// Credentials of r. The errors are those of Dial.
func (e *Endpoint) Send(ctx context.Context, method string, r DialRequest, body Body) error {
	uri, candidates, err := r.lookUp(ctx)
	if err == nil {
		err = e.failover.try(ctx, candidates, func(ctx context.Context, to candidate, responded func()) error {
			d, err := e.standalone(ctx, r, uri, to)
			if err != nil {
				return err
			}
			d.uac.responded = responded
			if method == "MESSAGE" { // RFC 3428 section 4
				d.state.LocalContact = ""
			}
			res, err := d.uac.exchangeBody(ctx, method, r.Headers, Header{body.ContentType(), string(body.Data)})
			return failureOf(res, err)
		})
	}
	if err != nil {
		return fmt.Errorf("send %s to %q: %w", method, WithoutPush(r.Target), err)
	}
	return nil
}
