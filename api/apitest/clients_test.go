package apitest

import (
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/jambonz/tunnel"
	"github.com/conclave-voice/conclave/store"
)

func TestOnlyItsManagersTakeAnApplicationsCalls(t *testing.T) {
	f := newFixture(t, false)
	app := f.one.application
	const take, release = `"command":"take-calls","params":{"application":%q}`, `"command":"release-calls","params":{"application":%q}`
	c := f.openSocket("customer")
	if body := c.expect(http.StatusConflict, take, app.ID); !strings.Contains(body, store.ClientURL) {
		t.Errorf("an application with a URL: %s", body)
	}
	path := rest.Prefix + "/applications/" + string(app.ID)
	if status, body := f.ask("customer", http.MethodPatch, path, `{"fallbackUrl":"client:"}`); status != http.StatusUnprocessableEntity {
		t.Errorf("a client as the fallback: %d %s", status, body)
	}
	if status, body := f.ask("customer", http.MethodPatch, path, `{"url":"client:"}`); status != http.StatusOK {
		t.Fatalf("a client as the URL: %d %s", status, body)
	}
	if status, body := f.ask("customer", http.MethodPut, path+"/client", ""); status != http.StatusUpgradeRequired {
		t.Errorf("by REST: %d %s", status, body)
	}
	f.openSocket("reader").expect(http.StatusForbidden, take, app.ID)
	f.openSocket("other").expect(http.StatusNotFound, take, app.ID)
	hasNoClient := func() {
		t.Helper()
		if _, err := f.config.Clients.Dial(t.Context(), app, "refused"); !errors.Is(err, tunnel.ErrNoClient) {
			t.Errorf("a call gets %v", err)
		}
	}
	hasNoClient()

	c.expect(http.StatusNoContent, take, app.ID)
	call, err := f.config.Clients.Dial(t.Context(), app, "call")
	f.must(err)
	defer call.Close()
	c.expect(http.StatusNoContent, release, app.ID)
	hasNoClient()
	f.must(c.conn.WriteText([]byte(`{"type":"command","command":"redirect","call_sid":"another"}`)))
	if m := c.next(); m.Type != "jambonz:error" || !json.Valid(m.Data) {
		t.Errorf("a command to another call gets %+v", m)
	}
	const command = `{"type":"command","command":"redirect","call_sid":"call"}`
	f.must(c.conn.WriteText([]byte(command)))
	if got, _, err := call.Read(); err != nil || string(got) != command {
		t.Errorf("the call reads %s, %v", got, err)
	}
	c.conn.Close()
	if _, _, err := call.Read(); err == nil {
		t.Error("the call's connection outlives the socket")
	}
}
