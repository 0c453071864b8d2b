package video

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	"github.com/conclave-voice/conclave/testenv/load"
)

// call is the SIP dialog of a meeting page, over a WebSocket. One goroutine may use it.
type call struct {
	conn        net.Conn
	id, uri, to string
	cseq        int

	responses chan *sip.Response // final ones
	available chan bool          // the room has video
	answers   chan string        // the SDP of video
	ended     chan struct{}
}

func dial(ctx context.Context, node netip.AddrPort) (*call, error) {
	conn, _, _, err := ws.Dialer{Protocols: []string{"sip"}}.Dial(ctx, fmt.Sprintf("ws://%s/sip", node))
	if err != nil {
		return nil, fmt.Errorf("open the WebSocket for SIP: %w", err)
	}
	c := &call{conn: conn, id: rand.Text(),
		responses: make(chan *sip.Response, 1), available: make(chan bool, 1), answers: make(chan string, 1), ended: make(chan struct{})}
	go c.read()
	return c, nil
}

func (c *call) read() {
	defer close(c.ended)
	for {
		text, err := wsutil.ReadServerText(c.conn)
		if err != nil {
			return
		}
		switch message, _ := sip.ParseMessage(text); m := message.(type) {
		case *sip.Response:
			if !m.IsProvisional() {
				trySend(c.responses, m)
			}
		case *sip.Request:
			c.write(sip.NewResponseFromRequest(m, 200, "OK", nil).String())
			var update struct {
				Available bool
				Answer    string
			}
			if json.Unmarshal(m.Body(), &update) == nil && update.Available {
				trySend(c.available, true)
			}
			if update.Answer != "" {
				trySend(c.answers, update.Answer)
			}
		}
	}
}

// write sends a frame in one piece, because the reader writes too. The reader notices a broken connection.
func (c *call) write(message string) {
	_, _ = c.conn.Write(ws.MustCompileFrame(ws.MaskFrameInPlace(ws.NewTextFrame([]byte(message)))))
}

func (c *call) send(method, headers, body string) {
	c.write(fmt.Sprintf("%[1]s %[2]s SIP/2.0\r\nVia: SIP/2.0/WS load.invalid;branch=z9hG4bK%[3]s\r\nMax-Forwards: 70\r\n"+
		"From: <sip:browser@conclave.invalid>;tag=%[4]s\r\nTo: %[5]s\r\nCall-ID: %[4]s\r\nCSeq: %[6]d %[1]s\r\n"+
		"Contact: <sip:browser@load.invalid;transport=ws>\r\n%[7]sContent-Length: %[8]d\r\n\r\n%[9]s",
		method, c.uri, rand.Text(), c.id, c.to, c.cseq, headers, len(body), body))
}

func (c *call) request(ctx context.Context, method, headers, body string) (*sip.Response, error) {
	c.cseq++
	c.send(method, headers, body)
	for {
		switch r, err := await(ctx, c, c.responses); {
		case err != nil:
			return nil, fmt.Errorf("wait for the response to %s: %w", method, err)
		case int(r.CSeq().SeqNo) != c.cseq: // a repeated 200 to the INVITE
		case r.IsSuccess():
			return r, nil
		default:
			return nil, fmt.Errorf("%s was refused: %s", method, r)
		}
	}
}

// invite returns the SDP answer for audio.
func (c *call) invite(ctx context.Context, room load.Room, offer string) (string, error) {
	c.uri = "sip:" + room.ID + "@conclave.invalid"
	c.to = "<" + c.uri + ">"
	headers := fmt.Sprintf("Conclave-Seat: %s\r\nConclave-Code: %s\r\nContent-Type: application/sdp\r\n", rand.Text(), room.Code)
	r, err := c.request(ctx, "INVITE", headers, offer)
	if err != nil {
		return "", err
	}
	c.to = r.To().Value()
	c.send("ACK", "", "")
	return string(r.Body()), nil
}

type object = map[string]any

// setVideo tells the node the state of the page's video.
func (c *call) setVideo(ctx context.Context, state object) error {
	body, err := json.Marshal(object{"video": state})
	if err == nil {
		_, err = c.request(ctx, "INFO", "Content-Type: application/conclave-wish\r\n", string(body))
	}
	return err
}

func (c *call) hangUp() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, _ = c.request(ctx, "BYE", "", "") // the call may have failed before
	c.conn.Close()
	<-c.ended
}

func await[T any](ctx context.Context, c *call, from <-chan T) (value T, err error) {
	select {
	case value = <-from:
	case <-c.ended:
		err = errors.New("the node has closed the WebSocket")
	case <-ctx.Done():
		err = ctx.Err()
	}
	return value, err
}

func trySend[T any](to chan<- T, value T) {
	select {
	case to <- value:
	default:
	}
}
