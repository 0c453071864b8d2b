package mail

import (
	"bytes"
	"image"
	"image/png"
	"io"
	"mime"
	"mime/multipart"
	"net/mail"
	"net/textproto"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
)

// leaves adds the parts of an e-mail to a map by their types, each with its Content-ID in front.
func leaves(t *testing.T, header textproto.MIMEHeader, body io.Reader, into map[string]string) {
	t.Helper()
	kind, parameters, err := mime.ParseMediaType(header.Get("Content-Type"))
	if err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(kind, "multipart/") {
		text, _ := io.ReadAll(body)
		into[kind] = header.Get("Content-ID") + string(text)
		return
	}
	parts := multipart.NewReader(body, parameters["boundary"])
	for p, err := parts.NextPart(); err == nil; p, err = parts.NextPart() {
		leaves(t, p.Header, p, into)
	}
}

func TestLetterhead(t *testing.T) {
	var logo, sent bytes.Buffer
	if err := png.Encode(&logo, image.NewGray(image.Rect(0, 0, 360, 120))); err != nil {
		t.Fatal(err)
	}
	head := Letterhead{Name: `Nörd "<b>" Telecom`, Colour: "#1d4ed8", Logo: logo.Bytes()}
	m, err := New(Config{Server: "127.0.0.1:25", From: "conferences@example.com", Letterhead: func() Letterhead { return head }},
		clockwork.NewFakeClock(), hclog.NewNullLogger()) // it is not run, and so connects to nothing
	if err != nil {
		t.Fatal(err)
	}
	if err := m.Send("ann@example.com", "Hello", "<i>Join</i> at https://example.com/?a=1&b=2.\n",
		Attachment{"a.ics", "text/calendar", []byte("BEGIN:VCALENDAR")}); err != nil {
		t.Fatal(err)
	}
	if _, err := m.next().message.WriteTo(&sent); err != nil {
		t.Fatal(err)
	}
	got, err := mail.ReadMessage(&sent)
	if err != nil {
		t.Fatal(err)
	}
	if from, err := got.Header.AddressList("From"); err != nil || len(from) != 1 || from[0].Name != head.Name {
		t.Errorf("from %v, %v", from, err)
	}
	parts := map[string]string{}
	leaves(t, textproto.MIMEHeader(got.Header), got.Body, parts)
	for kind, texts := range map[string][]string{
		"text/plain": {"<i>Join</i>", "\r\n-- \r\n" + head.Name},
		"text/html": {"&lt;i&gt;Join", "&lt;b&gt;", `<a href="https://example.com/?a=1&amp;b=2" style="color:#1d4ed8">`,
			`src="cid:logo.png"`, `width="120" height="40"`},
		"image/png":     {"<logo.png>iVBOR"},
		"text/calendar": {"QkVHSU46"},
	} {
		for _, text := range texts {
			if !strings.Contains(parts[kind], text) {
				t.Errorf("%s lacks %q:\n%s", kind, text, parts[kind])
			}
		}
	}
}
