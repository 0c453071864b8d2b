package e2e

import (
	"context"
	"encoding/json"
	"iter"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
)

// tokenHolder is a client with a token that the CLI has made, and its event stream.
type tokenHolder struct {
	*client.Client
	next func() ([]byte, error, bool)
}

func holdToken(t *testing.T, ctx context.Context, n *node.Node, add ...string) tokenHolder {
	var made v1.TokenSecret
	must(t, n.Read(ctx, &made, append([]string{"tokens", "add"}, add...)...))
	c, err := client.New(n.API(), made.Secret)
	must(t, err)
	next, stop := iter.Pull2(c.Events(ctx, map[string][]string{"type": {"call.answered"}}))
	t.Cleanup(stop)
	_, err, _ = next() // stream.ready
	must(t, err)
	return tokenHolder{c, next}
}

// nextAnswer returns the id of the next call that is answered, or the error that ends the stream.
func (h tokenHolder) nextAnswer() (string, error) {
	for {
		var e struct {
			Type string
			Data struct{ CallID string }
		}
		message, err, _ := h.next()
		if err == nil {
			err = json.Unmarshal(message, &e)
		}
		if err != nil || e.Type == "call.answered" {
			return e.Data.CallID, err
		}
	}
}

func TestTokensOfAnAccountAndAReseller(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startRun(t, ctx, localAppFlags(t)...)
	p := startProgram(t, ctx, map[string]string{"/": `[{"verb":"answer"},{"verb":"pause","length":300}]`})
	command(t, ctx, n, "customers", "add", "Other")
	command(t, ctx, n, "customers", "add", "Third")
	command(t, ctx, n, "accounts", "add", "stranger", "--customer", "Other", "--tariff", "Standard", "--balance", "10.00")
	command(t, ctx, n, "accounts", "add", "sibling", "--customer", "Acme", "--tariff", "Standard", "--balance", "10.00")
	desk := holdToken(t, ctx, n, "desk", "--role", "account", "--account", "conf1234")
	partner := holdToken(t, ctx, n, "partner", "--role", "reseller", "--customer", "Acme", "--customer", "Third")
	operator := holdToken(t, ctx, n, "root")
	if list := command(t, ctx, n, "tokens", "list"); !strings.Contains(list, "Acme, Third") || !strings.Contains(list, "conf1234") {
		t.Errorf("the list of tokens:\n%s", list)
	}

	calls := map[string]string{}
	for i, account := range []string{"stranger", "sibling", "conf1234"} {
		number := "493011" + string(rune('1'+i))
		routeToApp(t, ctx, n, account, number, "--url", p.http("/"))
		must(t, phone(t, i, baresip.Options{}).Call(ctx, number, n.SIP()))
		id, err := operator.nextAnswer()
		must(t, err)
		calls[account] = id
	}
	for _, c := range []struct {
		holder       tokenHolder
		first, other string
	}{{desk, "conf1234", "sibling"}, {partner, "sibling", "stranger"}} {
		if id, err := c.holder.nextAnswer(); id != calls[c.first] || id == "" {
			t.Errorf("the first event is of call %q, %v; want that of %s in %v", id, err, c.first, calls)
		}
		if err := client.Send(ctx, c.holder.Client, http.MethodPost, "/calls/"+calls[c.other]+"/end", nil, nil); !client.IsNotFound(err) {
			t.Errorf("ending the call of %s: %v", c.other, err)
		}
		must(t, client.Send(ctx, c.holder.Client, http.MethodPost, "/calls/"+calls[c.first]+"/end", nil, nil))
	}

	// An open stream must stop covering the customers that a reseller has lost.
	command(t, ctx, n, "tokens", "edit", "partner", "--customer", "Third")
	var err error
	for err == nil {
		_, err = partner.nextAnswer()
	}
	if ctx.Err() != nil {
		t.Errorf("the reseller's stream has stayed open: %v", err)
	}
}
