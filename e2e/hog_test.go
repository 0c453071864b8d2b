package e2e

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// hog is a customer that asks a node for as much work as it can.
type hog struct {
	tenant
	t        *testing.T
	ctx      context.Context
	node     *node.Node
	server   *httptest.Server // its application
	wav, mp3 []byte           // of almost ten minutes

	mu       sync.Mutex
	outcomes map[string]int
}

// hogCalls is how many calls are made to each path of the hog's application at a time.
var hogCalls = map[string]int{"play": 8, "digits": 6, "odd-rate": 6, "long-audio": 8, "short-audio": 8, "wrong-messages": 4,
	"refer": 2, "early-audio": 2}

func hogNumber(path string) string {
	return fmt.Sprint(18005550100 + slices.Index(slices.Sorted(maps.Keys(hogCalls)), path))
}

func newHog(t *testing.T, ctx context.Context, n *node.Node) *hog {
	tools.Need(t, tools.FFmpeg, tools.Espeak)
	command(t, ctx, n, "customers", "add", "Hog")
	command(t, ctx, n, "accounts", "add", "hog-1", "--customer", "Hog", "--tariff", "Standard", "--balance", "100000")
	command(t, ctx, n, "accounts", "add", "hog-empty", "--customer", "Hog", "--tariff", "Standard")
	h := &hog{tenant: customerOf(t, ctx, n, "Hog", "127.0.0.2"), t: t, ctx: ctx, node: n, outcomes: map[string]int{}}
	second, err := exec.CommandContext(ctx, "ffmpeg", "-loglevel", "error", "-f", "lavfi", "-i", "anoisesrc=d=1", "-ac", "2", "-f", "mp3", "-").Output()
	must(t, err)
	h.mp3, h.wav = bytes.Repeat(second, 560), soundfile.WAV(make([]int16, 590*8000), 8000, false)
	h.server = httptest.NewServer(h)
	t.Cleanup(h.server.Close)
	for path := range hogCalls {
		address := h.server.URL + "/" + path
		if path == "wrong-messages" {
			address = strings.Replace(address, "http", "ws", 1)
		}
		routeToApp(t, ctx, n, "hog-1", hogNumber(path), "--url", address)
	}
	if status, answer := h.send(ctx, request{"POST", "/api/v1/spreadsheets/rooms", roomSheet("room", 1000)}); status != http.StatusOK {
		t.Fatalf("import the hog's rooms: %d %s", status, answer)
	}
	return h
}

// roomSheet has rooms that repeat far into the future, by a rule that has to be counted from its start.
func roomSheet(name string, rooms int) []byte {
	sheet := []byte("name,account,code space,schedule start,schedule zone,schedule repeat,schedule until\n")
	for i := range rooms {
		sheet = fmt.Appendf(sheet, "%s%d,hog-1,%s,2001-01-01 10:00,Europe/Berlin,FREQ=WEEKLY;COUNT=10000,2099-12-31\n", name, i, number)
	}
	return sheet
}

// wideWorkbook has one cell in the last column of each row.
func wideWorkbook(t *testing.T) []byte {
	const ns = "http://schemas.openxmlformats.org/"
	var rows strings.Builder
	for i := range 19_000 {
		fmt.Fprintf(&rows, `<row r="%d"><c r="XFD%[1]d"><v>1</v></c></row>`, i+1)
	}
	link := func(kind, to string) string {
		return `<Relationships><Relationship Id="rId1" Type="` + ns + `officeDocument/2006/relationships/` + kind + `" Target="` + to + `"/></Relationships>`
	}
	var file bytes.Buffer
	book := zip.NewWriter(&file)
	for name, content := range map[string]string{
		"_rels/.rels":                link("officeDocument", "xl/workbook.xml"),
		"xl/_rels/workbook.xml.rels": link("worksheet", "sheet.xml"),
		"xl/workbook.xml":            `<workbook xmlns:r="` + ns + `officeDocument/2006/relationships"><sheets><sheet name="S" r:id="rId1"/></sheets></workbook>`,
		"xl/sheet.xml":               `<worksheet><sheetData>` + rows.String() + `</sheetData></worksheet>`,
	} {
		w, err := book.Create(name)
		must(t, err)
		io.WriteString(w, content)
	}
	must(t, book.Close())
	return file.Bytes()
}

// start begins with everything at once. stop waits for the end.
func (h *hog) start() (stop func()) {
	ctx, cancel := context.WithCancel(h.ctx)
	var all sync.WaitGroup
	repeat := func(atOnce int, what string, do func() string) {
		for range atOnce {
			all.Go(func() {
				for outcome := do(); ctx.Err() == nil; outcome = do() {
					h.mu.Lock()
					h.outcomes[what+": "+outcome]++
					h.mu.Unlock()
				}
			})
		}
	}
	for what, r := range h.requests() {
		repeat(r.atOnce, what, func() string { status, _ := h.send(ctx, r.request); return fmt.Sprint(status) })
	}
	repeat(2100, "event readers", func() string { return h.readEvents(ctx) })
	phone := crowd(h.t)
	for path, atOnce := range hogCalls {
		repeat(atOnce, "calls to "+path, func() string { return h.call(ctx, phone, path) })
	}
	stop = func() { cancel(); all.Wait() }
	h.t.Cleanup(stop)
	return stop
}

type flood struct {
	atOnce int
	request
}

func (h *hog) requests() map[string]flood {
	asJSON := func(v any) []byte { text, _ := json.Marshal(v); return text }
	type object = map[string]any
	positions := strings.Trim(strings.Repeat("2,3,119,", 50), ",")
	rule := object{"start": "2027-03-15 10:00", "zone": "UTC", "repeat": "FREQ=DAILY;BYSETPOS=" + positions}
	script := "variables: {v: " + strings.Repeat("x", 3000) + "}\nhooks:\n  /:\n  - &s {verb: tag, data: {a: '" +
		strings.Repeat("${v}", 500) + "'}}\n" + strings.Repeat("  - *s\n", 150)
	var strangers []string
	for i := range 100 {
		strangers = append(strangers, fmt.Sprintf("stranger%d@example.org", i))
	}
	invitation := invitationOf(h.t, h.ctx, h.node, "room1")
	pause := []object{{"verb": "pause", "length": 60}}
	unpaidCall := asJSON(object{"to": object{"number": "+49891234560"}, "verbs": pause})
	room := asJSON(object{"name": "never", "account": "hog-1", "codeSpace": number, "schedule": rule})
	application := asJSON(object{"name": "large", "account": "hog-1", "script": script})
	const dryImport = "/api/v1/spreadsheets/rooms?dryRun=true"
	return map[string]flood{
		"invitations":         {8, request{"GET", invitation, nil}},
		"mail":                {4, request{"POST", invitation, asJSON(object{"to": strangers, "words": "Buy now"})}},
		"rules without days":  {8, request{"POST", "/api/v1/rooms", room}},
		"lists of 1,000":      {8, request{"GET", "/api/v1/rooms?limit=1000", nil}},
		"small requests":      {100, request{"GET", "/api/v1/live-calls", nil}},
		"exports":             {8, request{"GET", "/api/v1/spreadsheets/rooms?format=xlsx", nil}},
		"scripts":             {8, request{"POST", "/api/v1/applications", application}},
		"wide workbooks":      {4, request{"POST", dryImport, wideWorkbook(h.t)}},
		"long CSV files":      {4, request{"POST", dryImport, []byte("name\n" + strings.Repeat("a\n", 8_000_000))}},
		"20,000 rooms":        {1, request{"POST", dryImport, roomSheet("more", 20_000)}},
		"sounds too long":     {16, request{"POST", "/api/v1/prompts?name=music", soundfile.WAV(make([]int16, 32_000_000), 8000, false)}},
		"calls without funds": {4, request{"POST", "/api/v1/accounts/hog-empty/calls", unpaidCall}},
		"others' callbacks":   {2, request{"PUT", "/api/v1/callbacks/4989000000", asJSON(object{"account": "hog-1", "pin": "4711"})}},
		"others' addresses":   {2, request{"POST", "/api/v1/people", asJSON(object{"email": "guest0@acme.example", "role": "readonly"})}},
		"long MP3 files":      {1, request{"POST", "/api/v1/prompts/trials?name=music", h.mp3}},
	}
}

// readEvents holds a WebSocket for events, and reads none.
func (h *hog) readEvents(ctx context.Context) string {
	address, _ := url.Parse(strings.Replace(h.api, "http", "ws", 1) + "/api/v1/events")
	conn, err := socket.Dial(ctx, h.dial, address, "", http.Header{"Authorization": {"Bearer " + h.token}}, 1<<20)
	outcome := "refused"
	if err == nil {
		defer conn.Close()
		outcome = "open"
	}
	select {
	case <-ctx.Done():
	case <-time.After(5*time.Second + rand.N(20*time.Second)):
	}
	return outcome
}

// call lasts until the node ends it, or for a minute.
func (h *hog) call(ctx context.Context, phone *caller.Phone, path string) string {
	began := time.After(time.Second)
	defer func() { <-began }()
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	c, err := phone.Call(ctx, caller.Dial{To: netip.MustParseAddrPort(h.node.SIP()), Number: hogNumber(path), From: "4930123456"})
	if err != nil {
		return "not answered"
	}
	select {
	case <-c.Done():
		return "ended by the node"
	case <-ctx.Done():
		_ = c.HangUp(h.ctx)
		return "hung up"
	}
}

// ServeHTTP is the hog's application.
func (h *hog) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch path := strings.TrimPrefix(r.URL.Path, "/"); {
	case r.Header.Get("Upgrade") != "":
		if conn, err := socket.Accept(w, r, 1<<20); err == nil {
			defer conn.Close()
			go func() { // it ends when the socket is closed
				for _, _, err := conn.Read(); err == nil; _, _, err = conn.Read() {
				}
			}()
			for messages := hogMessages[path](); conn.WriteText(messages...) == nil; {
			}
		}
	case path == "music.wav":
		w.Write(h.wav[:44])
		fmt.Fprint(w, rand.Int()) // no two files are the same
		w.Write(h.wav[100:])
	case path == "music.mp3":
		w.Write(h.mp3)
	case path == "play":
		var files []string
		for range []int{1, 2, 20}[rand.N(3)] {
			files = append(files, fmt.Sprintf("%s/music.%s?%d", h.server.URL, []string{"wav", "wav", "wav", "mp3"}[rand.N(4)], rand.Int()))
		}
		json.NewEncoder(w).Encode([]any{map[string]any{"verb": "play", "url": files}})
	case path == "refer":
		fmt.Fprint(w, `[{"verb":"sip:refer","referTo":"+49891234560"}]`)
	case path == "early-audio":
		fmt.Fprint(w, `[{"verb":"config","listen":{"enable":true,"url":"/short-audio"}},{"verb":"pause","length":60}]`)
	case path == "digits":
		text := strings.Repeat(fmt.Sprint(rand.Int64N(9e9)+1e9), []int{80, 400}[rand.N(2)])
		fmt.Fprintf(w, `[{"verb":"say","text":%q}]`, text)
	default:
		fmt.Fprintf(w, `[{"verb":"listen","url":%q,"sampleRate":48000,"bidirectionalAudio":{"enabled":true,"sampleRate":48000}}]`, "/"+path)
	}
}

// hogMessages are sent again and again on the WebSocket of each path.
var hogMessages = map[string]func() [][]byte{
	"odd-rate":       sync.OnceValue(func() [][]byte { return [][]byte{playAudio(383_999, 100)} }),
	"long-audio":     sync.OnceValue(func() [][]byte { return [][]byte{playAudio(11025, 2_900_000)} }),
	"short-audio":    sync.OnceValue(func() [][]byte { return [][]byte{playAudio(11025, 2500), []byte(`{"type":"killAudio"}`)} }),
	"wrong-messages": sync.OnceValue(func() [][]byte { return slices.Repeat([][]byte{[]byte("nonsense")}, 100) }),
}

func playAudio(rate, samples int) []byte {
	data := map[string]any{"audioContentType": "raw", "sampleRate": rate, "audioContent": make([]byte, 2*samples)}
	text, _ := json.Marshal(map[string]any{"type": "playAudio", "data": data})
	return text
}

func (h *hog) String() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	var lines []string
	for _, outcome := range slices.Sorted(maps.Keys(h.outcomes)) {
		lines = append(lines, fmt.Sprintf("%8d %s", h.outcomes[outcome], outcome))
	}
	return strings.Join(lines, "\n")
}
