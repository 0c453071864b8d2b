package e2e

import (
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/sipp"
)

// A call skips carriers that refuse, time out or answer wrongly. A busy callee is not retried through another carrier. A callee who
// answers hears that this is a test.
func TestCarriers(t *testing.T) {
	t.Parallel()
	ctx := within(t, time.Minute)
	n, w := startNode(t, ctx), loadWords(t)
	silence, err := net.ListenPacket("udp", "127.0.0.1:0") // nobody reads from it
	must(t, err)
	defer silence.Close()
	person := baresip.Start(t, baresip.Options{Name: "+498912345678", Tone: 440, Answers: true, Codecs: []baresip.Codec{baresip.PCMA}})
	for _, c := range []struct{ name, address, number string }{
		{"Broken", sipp.Answer(t, sipp.Answerer{Status: 503}).Address(), "4989"},
		{"Silent", silence.LocalAddr().String(), "4989"},
		{"Stubborn", sipp.Answer(t, sipp.Answerer{End: sipp.AwaitBye}).Address(), "4989"}, // answers with a codec that it is not offered
		{"Good", person.Address(), ""},
		{"Occupied", sipp.Answer(t, sipp.Answerer{Status: 486}).Address(), "4940"},
		{"Private", sipp.Answer(t, sipp.Answerer{Username: "trunk", Password: "secret", Ring: 100 * time.Millisecond, End: sipp.AwaitBye}).Address(), "4930"},
	} {
		args := []string{"carriers", "set", c.name, c.address}
		if c.name == "Stubborn" {
			args = append(args, "--codecs", "G722")
		}
		if c.name == "Private" {
			file := filepath.Join(t.TempDir(), "password")
			must(t, os.WriteFile(file, []byte("secret\n"), 0o600))
			args = append(args, "--username", "trunk", "--password-file", file)
		}
		command(t, ctx, n, args...)
		priority := map[string]string{"Silent": "1", "Stubborn": "2"}[c.name]
		if priority == "" {
			priority = "0"
		}
		command(t, ctx, n, "routes", "add", c.name, "--number", c.number, "--priority", priority)
	}
	command(t, ctx, n, "carriers", "remove", "Test telephone")
	call := func(number string) (v v1.TestCall) {
		t.Helper()
		must(t, json.Unmarshal([]byte(command(t, ctx, n, "carriers", "test", number, "--from", "+49 89 555", "--output", "json")), &v))
		return v
	}
	tried := func(v v1.TestCall) string {
		var list []string
		for _, a := range v.Attempts {
			list = append(list, a.Carrier+" "+a.Outcome)
		}
		return strings.Join(list, ", ")
	}
	v := call("+49 (89) 1234 5678")
	if got := tried(v); got != "Broken failed, Silent failed, Stubborn failed, Good answered" || v.Codec != "PCMA" || v.Received == 0 || v.HungUp {
		t.Errorf("past three carriers: %s; %+v", got, v)
	}
	w.heard(person, true, prompt.TestCall)
	if got := tried(call("+49 40 12345678")); got != "Occupied busy" {
		t.Errorf("somebody who is busy: %s", got)
	}
	if got := tried(call("+49 30 12345678")); got != "Private answered" {
		t.Errorf("a carrier that wants a password: %s", got)
	}
	if out := command(t, ctx, n, "calls", "show", v.CallID); !strings.Contains(out, "Silent") || !strings.Contains(out, "answered") {
		t.Errorf("the trace: %s", out)
	}
}

// A carrier's unedited price list determines the cost of calls, and so the order of carriers.
func TestPriceLists(t *testing.T) {
	t.Parallel()
	ctx := within(t, time.Minute)
	n := startNode(t, ctx)
	for name, list := range map[string]string{
		"Dear":  "Price list\r\n\r\nDestination;Vorwahl;Preis (EUR/min);Taktung\r\nDeutschland;49;0,02;60/60\r\nMünchen;4989;0,0150;60/60\r\n",
		"Cheap": "Destination,Code,Rate,Increment\nGermany,49,0.01,1/1\nGermany mobile,\"49151, 49160-49163\",0.12,1/1\nnobody,4.9E+11,0.01,1/1\n",
	} {
		file := filepath.Join(t.TempDir(), "rates.csv")
		must(t, os.WriteFile(file, []byte(list), 0o600))
		command(t, ctx, n, "tariffs", "add", name, "--currency", "EUR")
		out, err := n.Command(ctx, "tariffs", "import", name, file, "--dry-run")
		if (err != nil) != (name == "Cheap") {
			t.Errorf("the dry run for %s: %v; want it to fail only with an unreadable row", name, err)
		}
		if !strings.Contains(out, "rates would be set") || strings.Contains(command(t, ctx, n, "tariffs", "rates", name), "outgoing") {
			t.Errorf("a dry run: %s", out)
		}
		if _, err := n.Command(ctx, "tariffs", "import", name, file); (err != nil) != (name == "Cheap") {
			t.Errorf("%s: %v", name, err)
		}
		command(t, ctx, n, "tariffs", "import", name, file, "--skip-unread")
		command(t, ctx, n, "carriers", "set", name, "192.0.2.1", "--tariff", name)
		command(t, ctx, n, "routes", "add", name)
	}
	for number, want := range map[string]string{"+49 30 12345678": "Cheap 0.01, Dear 0.02, Test telephone", "+49 160 1234567": "Dear 0.02, Cheap 0.12, Test telephone"} {
		var ways []v1.Way
		must(t, json.Unmarshal([]byte(command(t, ctx, n, "routes", "show", number, "--output", "json")), &ways))
		var list []string
		for _, w := range ways {
			text := w.Carrier
			if w.PerMinute != nil {
				text += " " + w.PerMinute.String()
			}
			list = append(list, text)
		}
		if got := strings.Join(list, ", "); got != want {
			t.Errorf("%s: %s, not %s", number, got, want)
		}
	}
}

// A prefix that a list blocks is not called, and one that the next list leaves out has no rate of its own.
func TestBlockedAndReplacedPrices(t *testing.T) {
	t.Parallel()
	ctx := within(t, time.Minute)
	n := startNode(t, ctx)
	replace := func(rows string, flags ...string) string {
		file := filepath.Join(t.TempDir(), "rates.csv")
		must(t, os.WriteFile(file, []byte("Code,Rate,Increment,Status\n"+rows), 0o600))
		return command(t, ctx, n, append([]string{"tariffs", "import", "List", file, "--replace"}, flags...)...)
	}
	price := func(number string) string {
		var ways []v1.Way
		must(t, json.Unmarshal([]byte(command(t, ctx, n, "routes", "show", number, "--output", "json")), &ways))
		for _, w := range ways {
			if w.Carrier == "Listed" {
				return w.PerMinute.String()
			}
		}
		return "no route"
	}
	command(t, ctx, n, "tariffs", "add", "List")
	carrier, err := net.ListenPacket("udp", "127.0.0.1:0")
	must(t, err)
	defer carrier.Close()
	command(t, ctx, n, "carriers", "set", "Listed", carrier.LocalAddr().String(), "--tariff", "List")
	command(t, ctx, n, "routes", "add", "Listed")
	replace("49,0.01,1/1,\n4930,0.02,1/1,\n49900,0,1/1,blocked\n")
	if out := replace("49,0.01,1/1,\n", "--dry-run"); !strings.Contains(out, "1 prefixes are removed") || price("+49 30 1234567") != "0.02" {
		t.Errorf("a dry run: %s", out)
	}
	replace("49,0.01,1/1,\n")
	if berlin, premium := price("+49 30 1234567"), price("+49 900 1234567"); berlin != "0.01" || premium != "no route" {
		t.Errorf("Berlin: %s; premium: %s", berlin, premium)
	}
}
