package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
)

const clientNumber = "498912345077"

// ivrClient is an application without a URL.
type ivrClient struct {
	*testing.T
	conn *socket.Conn
}

type ivrMessage struct {
	Type, MsgID, Hook string
	Call              string `json:"call_sid"`
	Status            int
	Data              map[string]any
}

// addClientApplication leads a number to an application whose fallback rejects calls with 486.
func addClientApplication(r reception, n *node.Node, account string) {
	script := filepath.Join(r.TempDir(), "fallback.yaml")
	must(r.T, os.WriteFile(script, []byte("hooks:\n  /:\n    - {verb: \"sip:decline\", status: 486}\n"), 0o600))
	routeToApp(r.T, r.ctx, n, account, clientNumber, "--url", "client:", "--script", script)
}

func connectIVR(t *testing.T, ctx context.Context, n *node.Node) ivrClient {
	t.Helper()
	address, err := url.Parse("ws" + strings.TrimPrefix(n.API(), "http") + "/api/v1/socket")
	must(t, err)
	header := http.Header{}
	if n.Token() != "" {
		header.Set("Authorization", "Bearer "+n.Token())
	}
	conn, err := socket.Dial(ctx, nil, address, "", header, 1<<20)
	must(t, err)
	t.Cleanup(conn.Close)
	context.AfterFunc(ctx, conn.Close)
	c := ivrClient{t, conn}
	c.send(`{"requestId":"1","command":"take-calls","params":{"application":"app %s"}}`, clientNumber)
	if m := c.await("response"); m.Status != http.StatusNoContent {
		t.Fatalf("take-calls: %+v", m)
	}
	return c
}

func (c ivrClient) send(format string, args ...any) {
	c.Helper()
	must(c.T, c.conn.WriteText(fmt.Appendf(nil, format, args...)))
}

func (c ivrClient) await(kind string) ivrMessage {
	c.Helper()
	for {
		var m ivrMessage
		text, _, err := c.conn.Read()
		must(c.T, err)
		must(c.T, json.Unmarshal(text, &m))
		if m.Type == kind {
			return m
		} else if m.Type == "jambonz:error" {
			c.Errorf("the client gets %s", text)
		}
	}
}

func (c ivrClient) ack(m ivrMessage, verbs string) {
	c.Helper()
	c.send(`{"type":"ack","msgid":%q,"data":%s}`, m.MsgID, verbs)
}

const clientMenu = `[{"verb":"answer"},{"verb":"gather","numDigits":1,"timeout":60,"actionHook":"/chosen"}]`

// callsMenu returns a call that the client has answered with its menu, and that call's id.
func (c ivrClient) callsMenu(r reception, at *node.Node) (*caller.Call, string) {
	c.Helper()
	var outside *caller.Call
	phone, result := r.phone(), make(chan error, 1)
	go func() {
		var err error
		outside, err = phone.Call(r.ctx, caller.Dial{To: netip.MustParseAddrPort(at.SIP()), Number: clientNumber, Tone: parkTones["outside"]})
		result <- err
	}()
	m := c.await("session:new")
	c.ack(m, clientMenu)
	must(c.T, <-result)
	return outside, m.Call
}

// chooses has a caller press a digit, and returns the hook's request.
func (c ivrClient) chooses(outside *caller.Call, id, digit string) ivrMessage {
	c.Helper()
	must(c.T, outside.Press(digit))
	m := c.await("verb:hook")
	if m.Call != id || m.Hook != "/chosen" || m.Data["digits"] != digit {
		c.Fatalf("after %s in call %s: %+v", digit, id, m)
	}
	return m
}

func fallsBack(r reception, at *node.Node) {
	r.Helper()
	_, err := r.phone().Call(r.ctx, caller.Dial{To: netip.MustParseAddrPort(at.SIP()), Number: clientNumber, Tone: parkTones["outside"]})
	if refused, is := errors.AsType[*caller.Refused](err); !is || refused.Status != 486 {
		r.Fatalf("without a client: %v", err)
	}
}

// servesTwoCalls tells two calls on one socket apart, connects one to bob, and ends the other by a command.
func (c ivrClient) servesTwoCalls(r reception, at *node.Node) {
	bob := r.register("bob", at)
	first, firstID := c.callsMenu(r, at)
	second, secondID := c.callsMenu(r, at)
	c.ack(c.chooses(second, secondID, "2"), clientMenu)
	c.ack(c.chooses(first, firstID, "1"), `[{"verb":"dial","target":[{"type":"user","name":"bob"}]}]`)
	bobs, err := bob.Ringing(r.ctx)
	must(c.T, err)
	must(c.T, bobs.Answer(r.ctx))
	r.hears(first, "bob")
	c.send(`{"type":"command","command":"redirect","call_sid":%q,"data":[{"verb":"hangup"}]}`, secondID)
	for m := (ivrMessage{}); m.Call != secondID || m.Data["call_status"] != "completed"; {
		m = c.await("call:status")
	}
	must(c.T, first.HangUp(r.ctx))
	noCalls(c.T, r.ctx, at)
}

func TestClientIsAnIVR(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx)
	r := newReception(t, ctx, n, "conf1234")
	addClientApplication(r, n, "conf1234")
	fallsBack(r, n)
	connectIVR(t, ctx, n).servesTwoCalls(r, n)
}

// The client is at another site than its calls. Its node is killed, and then that of a call.
func TestClientIsAnIVRAtAnotherNode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"}, []string{"b1"})
	a1, a2, b1 := c.nodes["a1"], c.nodes["a2"], c.nodes["b1"]
	r := newReception(t, ctx, a1, "acme-1")
	addClientApplication(r, a1, "acme-1")
	fallsBack(r, a1)
	client := connectIVR(t, ctx, b1)
	client.servesTwoCalls(r, a1)

	cat := r.register("cat", a2)
	outside, id := client.callsMenu(r, a1)
	client = connectIVR(t, ctx, a2)
	b1.Kill9()
	if m := client.await("session:reconnect"); m.Call != id {
		t.Fatalf("after the loss of the client's node: %+v", m)
	}
	client.ack(client.chooses(outside, id, "3"), clientMenu)

	a1.Kill9()
	if m := client.await("session:reconnect"); m.Call != id {
		t.Fatalf("after the loss of the call's node: %+v", m)
	}
	client.send(`{"type":"command","command":"redirect","call_sid":%q,"data":[{"verb":"dial","target":[{"type":"user","name":"cat"}]}]}`, id)
	cats, err := cat.Ringing(ctx)
	must(t, err)
	must(t, cats.Answer(ctx))
	r.hears(outside, "cat")
	client.conn.Close()
	fallsBack(r, a2)
}
