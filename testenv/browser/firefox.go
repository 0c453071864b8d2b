package browser

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"

	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// firefoxPreferences give every page a fake microphone and camera, and keep Firefox's own services off the network by a proxy that
// does not exist; loopback bypasses it. ICE keeps its defaults.
const firefoxPreferences = `
user_pref("media.navigator.streams.fake", true);
user_pref("media.navigator.audio.fake_frequency", %.0f);
user_pref("media.navigator.permission.disabled", true);
user_pref("media.autoplay.default", 0);
user_pref("network.proxy.type", 1);
user_pref("network.proxy.socks", "127.0.0.1");
user_pref("network.proxy.socks_port", %d);
user_pref("network.proxy.failover_direct", false);
user_pref("network.proxy.allow_bypass", false);
user_pref("dom.ipc.processPrelaunch.enabled", false);
`

// Firefox is a headless Firefox with one page, driven by WebDriver BiDi.
type Firefox struct {
	t      testing.TB
	socket net.Conn
	tab    string
}

type object = map[string]any

// StartFirefox starts a Firefox whose microphone is a tone (Hz). It ends with the test.
func StartFirefox(t testing.TB, frequency float64) *Firefox {
	t.Helper()
	return StartFirefoxIn(t, nil, frequency)
}

// StartFirefoxIn is StartFirefox in a namespace of a lab. That has no way out, so Firefox gets no proxy there.
func StartFirefoxIn(t testing.TB, in *netns.Namespace, frequency float64) *Firefox {
	t.Helper()
	firefox := tools.Tool{Program: "firefox-esr", Package: "firefox-esr"}
	if os.Getenv("CONCLAVE_WITHOUT_FIREFOX") != "" {
		t.Skip("there is no Firefox, as CONCLAVE_WITHOUT_FIREFOX says")
	}
	tools.Need(t, firefox)
	profile, port := t.TempDir(), loopback.Ports(t, 2)
	preferences := fmt.Appendf(nil, firefoxPreferences, frequency, port+1)
	if in != nil {
		preferences = append(preferences, `user_pref("network.proxy.type", 0);`...)
	}
	if err := os.WriteFile(filepath.Join(profile, "user.js"), preferences, 0o600); err != nil {
		t.Fatal(err)
	}
	p := process.Start(t, process.Command{Name: "firefox", Path: firefox.Program, Env: []string{"HOME=" + profile}, In: in,
		Args: []string{"--headless", "--no-remote", "--profile", profile, "--remote-debugging-port", strconv.Itoa(port), "about:blank"}})
	ctx, cancel := context.WithTimeout(t.Context(), 2*pageTimeout)
	defer cancel()
	f := &Firefox{t: t}
	if err := p.Poll(ctx, func() (err error) {
		f.socket, _, _, err = ws.Dialer{NetDial: in.DialContext}.Dial(ctx, "ws://"+loopback.Address(port)+"/session")
		return err
	}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.socket.Close() })
	f.call("session.new", object{"capabilities": object{"alwaysMatch": object{"acceptInsecureCerts": true}}}, nil)
	var created struct{ Context string }
	f.call("browsingContext.create", object{"type": "tab"}, &created)
	f.tab = created.Context
	return f
}

// call runs a command. The session subscribes to no events, so the next message is the response.
func (f *Firefox) call(method string, params object, result any) {
	f.t.Helper()
	check := func(err error) {
		f.t.Helper()
		if err != nil {
			f.t.Fatalf("Firefox, %s: %v", method, err)
		}
	}
	request, err := json.Marshal(object{"id": 1, "method": method, "params": params})
	check(err)
	check(f.socket.SetDeadline(time.Now().Add(2 * pageTimeout)))
	check(wsutil.WriteClientText(f.socket, request))
	text, err := wsutil.ReadServerText(f.socket)
	check(err)
	response := struct {
		Error  string
		Result any
	}{Result: result}
	check(json.Unmarshal(text, &response))
	if response.Error != "" {
		f.t.Fatalf("Firefox, %s: %s", method, text)
	}
}

// Open loads a page.
func (f *Firefox) Open(url string) {
	f.t.Helper()
	f.call("browsingContext.navigate", object{"context": f.tab, "url": url, "wait": "complete"}, nil)
}

// Evaluate runs a script as if the user had clicked, and returns its value or what that promises: a string, float64 or bool.
func (f *Firefox) Evaluate(script string) any {
	f.t.Helper()
	value, exception := f.try(script)
	if exception != "" {
		f.t.Fatalf("%s: %s", script, exception)
	}
	return value
}

func (f *Firefox) try(script string) (value any, exception string) {
	f.t.Helper()
	var r struct {
		Result           struct{ Value any }
		ExceptionDetails struct{ Text string }
	}
	f.call("script.evaluate",
		object{"expression": script, "target": object{"context": f.tab}, "awaitPromise": true, "userActivation": true}, &r)
	return r.Result.Value, r.ExceptionDetails.Text
}

// Holds waits until an expression's value, or what that promises, is true.
func (f *Firefox) Holds(expression string) {
	f.t.Helper()
	for began := time.Now(); ; {
		value, exception := f.try("new Promise(done => setTimeout(done, 100)).then(() => (" + expression + ")).then(Boolean)")
		if value == true {
			return
		}
		if time.Since(began) > pageTimeout {
			f.t.Fatalf("%s never holds (%s); the page says:\n%s", expression, exception, f.Evaluate("document.body.innerText"))
		}
	}
}

// Shows waits until the page shows a text.
func (f *Firefox) Shows(text string) {
	f.t.Helper()
	f.Holds(fmt.Sprintf("document.body.innerText.includes(%q)", text))
}

// Click clicks on an element, named by a CSS selector, once it is visible.
func (f *Firefox) Click(element string) {
	f.t.Helper()
	f.Holds(fmt.Sprintf("%s(document.querySelector(%q)).click() ?? true", visibleScript, element))
}

// Listen collects the page's peer connections in window.connections, and turns off the processing that takes a steady tone for noise.
func (f *Firefox) Listen() { f.t.Helper(); f.Evaluate(ear + "; 0") }

// HearsSound waits until the page decodes audio that is not silence. Without a sound card, Firefox runs no Web Audio to find a tone with.
func (f *Firefox) HearsSound() {
	f.t.Helper()
	f.Holds(`Promise.all(connections.filter(c => c.connectionState === 'connected').map(c => c.getStats()))
		.then(reports => reports.flatMap(r => [...r.values()]).some(s => s.type === 'inbound-rtp' && s.audioLevel > 0.01))`)
}
