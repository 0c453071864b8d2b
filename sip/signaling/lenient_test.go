package signaling

import (
	"fmt"
	"strings"
	"testing"
)

const invite = "INVITE sip:18665552637@192.0.2.1 SIP/2.0\r\n" +
	"Via: SIP/2.0/UDP 192.0.2.2:5060;branch=z9hG4bK1\r\n" +
	"From: <sip:12025550100@192.0.2.2>;tag=a\r\n" +
	"To: <sip:18665552637@192.0.2.1>\r\n" +
	"Call-ID: 1@192.0.2.2\r\n" +
	"CSeq: 1 INVITE\r\n" +
	"Contact: <sip:192.0.2.2>\r\n"

// readInvite parses an INVITE that must pass the checks.
func readInvite(t *testing.T, raw string) *request {
	t.Helper()
	m, bad := scan([]byte(raw))
	if m == nil {
		t.Fatalf("no SIP message: %q", raw)
	}
	var r *request
	if bad == nil {
		r, bad = check(m)
	}
	if bad != nil {
		t.Fatalf("refused with %d %s: %q", bad.status, bad.reason, raw)
	}
	return r
}

// Messages that violate RFC 3261, but are unambiguous.
func TestOddHeadersAreReadAsMeant(t *testing.T) {
	whole := invite + "Content-Type: application/sdp\r\n\r\n" + testOffer
	for name, raw := range map[string]string{
		"as it should be":            whole,
		"all lines end in LF":        strings.ReplaceAll(whole, "\r\n", "\n"),
		"one line ends in LF":        strings.Replace(whole, "a\r\nTo", "a\nTo", 1),
		"the empty line is LF":       strings.Replace(whole, "\r\n\r\n", "\r\n\n", 1),
		"two CR":                     strings.Replace(whole, "\r\nTo", "\r\r\nTo", 1),
		"a line that is no field":    strings.Replace(whole, "To: ", "what is this\r\n and this\r\nTo: ", 1),
		"a field of no proper name":  strings.Replace(whole, "To: ", "X (y): z\r\nTo: ", 1),
		"no type of the body":        strings.Replace(whole, "Content-Type: application/sdp\r\n", "", 1),
		"a type with odd parameters": strings.Replace(whole, "/sdp", "/SDP ; charset", 1),
	} {
		r := readInvite(t, raw)
		want := testOffer
		if !strings.Contains(raw, "t=0 0\r\n") {
			want = strings.ReplaceAll(want, "\r\n", "\n")
		}
		if r.to.uri.User != "18665552637" || r.callID != "1@192.0.2.2" || string(r.sdp) != want {
			t.Errorf("%s: to %s, call %s, body %q", name, r.to.spec, r.callID, r.sdp)
		}
	}
	if r := readInvite(t, invite); r.sdp != nil || r.contact == nil {
		t.Errorf("without an empty line: %+v", r)
	}
}

// Display names are accepted without quotes, and sent with them.
func TestNamesWithoutQuotes(t *testing.T) {
	for _, c := range []struct{ value, display, user, written string }{
		{`Müller <sip:a@192.0.2.2>`, "Müller", "a", `"Müller" <sip:a@192.0.2.2>`},
		{`A&B (Sales) <sip:a@192.0.2.2>`, "A&B (Sales)", "a", `"A&B (Sales)" <sip:a@192.0.2.2>`},
		{"M\xfcller<sip:a@192.0.2.2>", "M\xfcller", "a", "\"M\xfcller\" <sip:a@192.0.2.2>"},
		{`"Bell, A." <sip:a@192.0.2.2>`, "Bell, A.", "a", `"Bell, A." <sip:a@192.0.2.2>`},
		{`"<sip:x@example.com>" <sip:a@192.0.2.2>`, "<sip:x@example.com>", "a", `"<sip:x@example.com>" <sip:a@192.0.2.2>`},
		{`"A" B <sip:a@192.0.2.2>`, `"A" B`, "a", `"\"A\" B" <sip:a@192.0.2.2>`},
		{`"" <sip:a@192.0.2.2>`, "", "a", `<sip:a@192.0.2.2>`},
		{`< sip:a@192.0.2.2 >`, "", "a", `<sip:a@192.0.2.2>`},
		{`<sip:%2B12025550100@192.0.2.2;user=phone>`, "", "%2B12025550100", `<sip:%2B12025550100@192.0.2.2;user=phone>`},
	} {
		for _, field := range []string{"From", "To", "Contact"} {
			lines := strings.SplitAfter(invite, "\r\n")
			for i, line := range lines {
				if strings.HasPrefix(line, field+":") {
					lines[i] = field + ": " + c.value + "\r\n"
				}
			}
			r := readInvite(t, strings.Join(lines, ""))
			a := map[string]*address{"From": &r.from, "To": &r.to, "Contact": r.contact}[field]
			if p := a.party(); p.Display != c.display || p.User != c.user || a.nameAddr() != c.written {
				t.Errorf("%s: %s is read as %+v, and written as %s", field, c.value, p, a.nameAddr())
			}
		}
	}
	for _, bad := range []string{`"Bell <sip:a@192.0.2.2>`, `Bell" <sip:a@192.0.2.2>`, `<sip:a b@192.0.2.2>`, `Bell sip:a@192.0.2.2`} {
		if a, err := parseAddress(bad); err == nil {
			t.Errorf("%s is read as %+v", bad, a)
		}
	}
}

// SDP is found in any multipart body, and nothing else is taken for it.
func TestMultipartBodies(t *testing.T) {
	sdp := strings.TrimSuffix(testOffer, "\r\n")
	part := func(kind, content string) string {
		return "--b\r\nContent-Type: " + kind + "\r\n\r\n" + content + "\r\n"
	}
	offer := part(sdpType, sdp)
	for name, c := range map[string]struct{ kind, body, want string }{
		"alone":                      {"multipart/mixed;boundary=b", offer + "--b--\r\n", sdp},
		"behind ISUP":                {"multipart/mixed;boundary=b", part("application/isup;version=itu-t92+", "\x01\x00\n--bc\n\x80") + offer + "--b--", sdp},
		"a preamble and an epilogue": {"multipart/mixed;boundary=b", "This is MIME.\r\n\r\n" + offer + "--b--\r\nthe end", sdp},
		"a quoted boundary":          {`multipart/mixed; boundary="b"`, offer + "--b--", sdp},
		"signs in the boundary":      {"multipart/mixed;boundary=--=_a/b?c", strings.ReplaceAll(offer+"--b--", "--b", "----=_a/b?c"), sdp},
		"no last boundary":           {"multipart/mixed;boundary=b", strings.TrimSuffix(offer, "\r\n"), sdp},
		"LF alone":                   {"multipart/mixed;boundary=b", strings.ReplaceAll(offer+"--b--\r\n", "\r\n", "\n"), strings.ReplaceAll(sdp, "\r\n", "\n")},
		"the other kinds":            {"Multipart/Alternative;Boundary=b", offer + "--b--", sdp},
		"nested": {"multipart/mixed;boundary=o", "--o\r\nContent-Type: text/plain\r\n\r\nhello\r\n--o\r\nc: multipart/related;boundary=b\r\n\r\n" +
			offer + "--b--\r\n--o--", sdp},
		"early media": {"multipart/mixed;boundary=b", strings.Replace(part(sdpType, "v=0"), "\r\n\r\n", "\r\nContent-Disposition: early-session\r\n\r\n", 1) +
			offer + "--b--", sdp},
		"none":                {"multipart/mixed;boundary=b", part("application/isup", "x") + "--b--", ""},
		"too deep":            {"multipart/mixed;boundary=b", nest(maxNesting, offer), ""},
		"as deep as may be":   {"multipart/mixed;boundary=b", nest(maxNesting-1, offer), testOffer},
		"behind too many":     {"multipart/mixed;boundary=b", strings.Repeat(part("text/plain", "x"), maxParts) + offer + "--b--", ""},
		"a part without body": {"multipart/mixed;boundary=b", "--b\r\nContent-Type: application/sdp\r\n--b--", ""},
	} {
		m, _ := scan([]byte(invite + "Content-Type: " + c.kind + "\r\n\r\n" + c.body))
		got, understood := sessionDescription(m)
		if string(got) != c.want || understood != (c.want != "") {
			t.Errorf("%s: %q, %v, want %q", name, got, understood, c.want)
		}
	}
}

// nest wraps a multipart, whose boundary is b, in levels others.
func nest(levels int, inner string) string {
	inner = strings.ReplaceAll(inner, "--b", fmt.Sprint("--b", levels))
	for i := levels - 1; i >= 0; i-- {
		inner = fmt.Sprintf("--b%d\r\nContent-Type: multipart/mixed;boundary=b%d\r\n\r\n%s", i, i+1, inner)
	}
	return strings.ReplaceAll(inner, "--b0", "--b")
}

// Caller input that responses echo never starts a new line in them.
func TestNothingIsInjectedIntoResponses(t *testing.T) {
	e := serve(t, Config{}, newAnswering())
	for _, odd := range []string{"\r", "\r\r", "\rEvil: 1\r", "\x00", "\n Evil: 1", "\r Evil: 1"} {
		raw := strings.ReplaceAll(invite, ";tag=a", odd+"Evil: 1;tag=a")
		raw = strings.Replace(raw, "Call-ID: 1", "Call-ID: 1"+odd+"Evil: 1", 1)
		m, _ := scan([]byte(raw))
		out := &sink{}
		m.flow = out
		if err := out.WriteMsg(e.response(m, 200, "", "tag")); err != nil {
			t.Fatal(err)
		}
		if strings.ContainsAny(strings.ReplaceAll(string(out.last), "\r\n", ""), "\r\n") || strings.Contains(string(out.last), "\nEvil") {
			t.Errorf("%q begins a line: %q", odd, out.last)
		}
	}
}

// A peer that ends its lines in LF is answered over both transports, body and all.
func TestLinesInLFOverTheNetwork(t *testing.T) {
	e := serve(t, Config{}, newAnswering())
	for _, p := range []*peer{newPeer(t, address0(e, "udp")), newTCPPeer(t, e)} {
		p.cseq++
		p.send(strings.ReplaceAll(p.request("INVITE", "", p.cseq, strings.ReplaceAll(testOffer, "\r\n", "\n")), "\r\n", "\n"))
		p.remote = tagOf(p.expect("INVITE", 200).get("to"))
		p.ack("")
		p.bye()
	}
}
