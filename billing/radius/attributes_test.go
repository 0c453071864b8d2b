package radius

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"net/netip"
	"strconv"
	"strings"
	"testing"
	"time"

	wire "layeh.com/radius"
	"layeh.com/radius/rfc2865"
	"layeh.com/radius/rfc2866"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal/wal"
)

func TestFormats(t *testing.T) {
	for _, test := range []struct{ got, want string }{
		{clock(time.Date(2026, 3, 4, 5, 6, 7, 8e6, time.FixedZone("", 3600))), "04:06:07.008 UTC Wed Mar 4 2026"},
		{clock(time.Time{}), ""},
		{conference("0193d4a0-0001-7002-8003-0004000500ff"), "0193D4A0 00017002 80030004 000500FF"},
		{conference("no UUID"), "no UUID"},
		{cut("Zürich", 2), "Z"},
		{cut("Zürich", 3), "Zü"},
	} {
		if test.got != test.want {
			t.Errorf("%q, want %q", test.got, test.want)
		}
	}
}

// Long caller and room names do not prevent a record from being sent.
func TestLongValuesAreCut(t *testing.T) {
	s := stay("a")
	s.User, s.Stay.RoomName, s.Stay.Caller = strings.Repeat("u", 300), strings.Repeat("ü", 300), strings.Repeat("1", 1000)
	c := Config{Identifier: "conclave"}
	b, err := encode(c.accountingRequest(newRecord(ends, noon, s), noon, secret))
	if err != nil {
		t.Fatal(err)
	}
	p, err := wire.Parse(b, []byte(secret))
	if err != nil {
		t.Fatal(err)
	}
	if n := len(rfc2865.UserName_GetString(p)); n != maxText {
		t.Errorf("a user name of %d bytes", n)
	}
}

func TestRecordIsAsOldAsItSays(t *testing.T) {
	c := Config{Identifier: "conclave", NASAddress: netip.MustParseAddr("192.0.2.1")}
	for _, after := range []time.Duration{-time.Second, 0, 90 * time.Second} {
		p := c.accountingRequest(newRecord(ends, noon, stay("a")), noon.Add(after), secret)
		if got, want := rfc2866.AcctDelayTime_Get(p), rfc2866.AcctDelayTime(max(after, 0)/time.Second); got != want {
			t.Errorf("after %v: Acct-Delay-Time %d", after, got)
		}
		if got := rfc2865.NASIPAddress_Get(p).String(); got != "192.0.2.1" {
			t.Errorf("NAS-IP-Address %s", got)
		}
	}
}

// Each new cause needs a RADIUS mapping.
func TestEveryCauseIsKnown(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "../../store/calls.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	ast.Inspect(file, func(n ast.Node) bool {
		spec, ok := n.(*ast.ValueSpec)
		if ok && fmt.Sprint(spec.Type) == "ReleaseCause" {
			value, err := strconv.Unquote(spec.Values[0].(*ast.BasicLit).Value)
			if _, known := causes[store.ReleaseCause(value)]; err != nil || !known {
				t.Errorf("the cause %q is not known", value)
			}
			found++
		}
		return true
	})
	if found != len(causes) {
		t.Errorf("%d causes are in the store's source, %d are known", found, len(causes))
	}
}

func TestSecretsStaySecret(t *testing.T) {
	c := Config{Authentication: servers("192.0.2.1:1812")}
	for _, format := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x", "%d"} {
		if text := fmt.Sprintf(format, c); strings.Contains(text, secret) || strings.Contains(text, fmt.Sprintf("%x", secret)) {
			t.Errorf("%s shows it: %s", format, text)
		}
	}
}

func TestConfigIsChecked(t *testing.T) {
	good := Config{Authentication: servers("192.0.2.1:1812"), Accounting: servers("[2001:db8::1]:1813"), Identifier: "conclave",
		Log: wal.Config{Dir: "/var/lib/conclave"}}
	if err := good.Validate(); err != nil {
		t.Error(err)
	}
	for want, change := range map[string]func(*Config){
		"no server":              func(c *Config) { c.Authentication, c.Accounting = nil, nil },
		"identifier":             func(c *Config) { c.Identifier = "" },
		"initial timeout":        func(c *Config) { c.FirstWait = time.Minute },
		"attempts":               func(c *Config) { c.Sends = -1 },
		"dead time":              func(c *Config) { c.Rest = time.Millisecond },
		"ports":                  func(c *Config) { c.Ports = 65 },
		"directory":              func(c *Config) { c.Log.Dir = "" },
		"has the address":        func(c *Config) { c.Accounting = servers("192.0.2.1:0") },
		"has no secret":          func(c *Config) { c.Accounting = []Server{{Address: good.Accounting[0].Address}} },
		"from the local address": func(c *Config) { c.Local = netip.MustParseAddr("192.0.2.2") },
	} {
		c := good
		change(&c)
		if err := c.Validate(); !errors.Is(err, ErrConfig) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
	}
}
