package devmode

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"io"
	"net/netip"
	"path/filepath"
	"strings"
	"text/template"
	"time"

	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/server/demo"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// defaultAPI is where the commands look for a node.
const defaultAPI = "http://127.0.0.1:8080"

//go:embed banner.txt
var bannerText string

// Banner tells how to call a node and how to use its API.
type Banner struct {
	SIP                       []signaling.Address
	PhoneServer               string // HOST:PORT of SIP, as callers reach it
	HTTP                      netip.AddrPort
	Monitoring                string // HOST:PORT; empty: HTTP
	HTTPS                     bool   // the node has a certificate
	SelfSignedFile            string // if it has signed that itself
	NoCertificate             error  // why the CA has issued none yet
	Open                      bool   // local processes need no token
	PortalURL, DataDir, Realm string
}

// bannerData is for banner.txt.
type bannerData struct {
	Banner
	API, Portal, Flags string
	Token, TokenFile   string
	Number, Password   string
	Rooms              []store.Room
	Local              netip.AddrPort // of SIP
	TLSPort            uint16
}

// Print writes the banner. If its commands need a token, it includes one from the store.
func (b Banner) Print(ctx context.Context, w io.Writer, s store.Store, now time.Time) (err error) {
	d := bannerData{Banner: b, API: b.api(), Portal: cmp.Or(strings.TrimSuffix(b.PortalURL, "/"), b.api()), Number: demo.Number,
		TokenFile: filepath.Join(b.DataDir, tokenFile), Local: b.SIP[0].Addr}
	if d.API != defaultAPI {
		d.Flags = " --api " + d.API
	}
	for _, a := range b.SIP {
		if strings.EqualFold(a.Network, "tls") {
			d.TLSPort = a.Addr.Port()
		}
	}
	if !b.Open || !isLoopback(d.API) {
		if d.Token, err = operatorToken(ctx, s, b.DataDir, now); err != nil {
			return err
		}
	}
	secrets := demo.Secrets{Store: s, Realm: b.Realm, DataDir: b.DataDir}
	if d.Rooms, err = secrets.Rooms(ctx); err != nil {
		return fmt.Errorf("read the demo rooms: %w", err)
	}
	if d.Password, err = secrets.Password(ctx); err != nil {
		return fmt.Errorf("read the demo users: %w", err)
	}
	var text strings.Builder // one write, so that no log line gets in between
	err = template.Must(template.New("banner").Funcs(template.FuncMap{"path": weblink.JoinPathWithCode}).Parse(bannerText)).Execute(&text, d)
	fmt.Fprint(w, text.String())
	return err
}

// api returns the URL at which this machine reaches the node.
func (b Banner) api() string {
	at := b.HTTP
	if at.Addr().IsUnspecified() {
		at = netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), at.Port())
	}
	switch {
	case !b.HTTPS:
		return "http://" + at.String()
	case strings.HasPrefix(b.PortalURL, "https://"): // the certificate is for that name
		return strings.TrimSuffix(b.PortalURL, "/")
	}
	return "https://" + at.String()
}
