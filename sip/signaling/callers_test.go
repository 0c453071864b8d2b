package signaling

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/offeranswer"
)

// Each request of a phone, gateway or carrier gets the response listed below it; see testdata/callers/README.md. Nothing is sent, because
// their addresses are made up.
func TestCallersOfManyMakes(t *testing.T) {
	files, err := filepath.Glob("testdata/callers/*.txt")
	if err != nil || len(files) < 25 {
		t.Fatalf("%d files: %v", len(files), err)
	}
	for _, name := range files {
		t.Run(strings.TrimSuffix(filepath.Base(name), ".txt"), func(t *testing.T) {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			invite, want, ok := strings.Cut(string(text), "\n=> ")
			if !ok {
				t.Fatal("there is no line that begins with =>")
			}
			if got := answerTo(transcribed(invite)); got != strings.TrimSpace(want) {
				t.Errorf("answered\n%s\nwant\n%s", got, want)
			}
		})
	}
}

// transcribed converts a text in testdata/callers to its message.
func transcribed(text string) []byte {
	end := "\r\n"
	for strings.HasPrefix(text, "#") || strings.HasPrefix(text, "%") {
		var note string
		note, text, _ = strings.Cut(text, "\n")
		if note == "% LF" {
			end = "\n"
		}
	}
	head, body, _ := strings.Cut(text+"\n", "\n\n")
	body = strings.ReplaceAll(body, "\n", end)
	head = strings.Replace(head+"\n", "*\n", fmt.Sprint(len(body), "\n"), 1)
	return []byte(strings.ReplaceAll(head+"\n", "\n", end) + body)
}

// answerTo returns the status and the media of the response to an INVITE.
func answerTo(raw []byte) string {
	m, bad := scan(raw)
	if m == nil {
		return "silence"
	}
	var r *request
	if bad == nil {
		r, bad = check(m)
	}
	if bad == nil {
		bad = checkSessionInterval(m, 90)
	}
	if bad != nil {
		return fmt.Sprint(bad.status, " ", bad.reason)
	}
	if r.sdp == nil {
		return "200 with our offer"
	}
	here := offeranswer.Local{Addr: netip.MustParseAddrPort("192.0.2.1:20000"), SessionID: 1, Version: 1}
	answer, agreed, err := offeranswer.Answer(r.sdp, codec.Standard().Formats(), here)
	switch {
	case errors.Is(err, offeranswer.ErrNoCommonMedia):
		return "488"
	case err != nil:
		return "400 " + err.Error()
	}
	events := "no events"
	if agreed.DTMF != 0 {
		events = fmt.Sprint("events ", agreed.DTMF)
	}
	said := fmt.Sprintf("200 %s, %s, %d ms, to %s", agreed.Format.Name, events, agreed.PacketTime.Milliseconds(), agreed.Remote)
	for line := range strings.Lines(string(answer)) {
		if strings.HasPrefix(line, "m=") {
			said += "\n" + strings.TrimSpace(line)
		}
	}
	return said
}
