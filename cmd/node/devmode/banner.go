package devmode

import (
	"context"
	"fmt"
	"io"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// defaultAPI is where the commands look for a node.
const defaultAPI = "http://127.0.0.1:8080"

// Banner tells how to call a node and how to use its API.
type Banner struct {
	Number, User, Password string // of the demo data
	SIP                    []signaling.Address
	HTTP                   netip.AddrPort
	HTTPS                  bool // the node has a certificate
	Open                   bool // local processes need no token
	PortalURL, DataDir     string
}

// Print writes the banner. If its commands need a token, it includes one from the store.
func (b Banner) Print(ctx context.Context, w io.Writer, s store.Store, now time.Time) error {
	api, flags := b.api(), ""
	if api != defaultAPI {
		flags = " --api " + api
	}
	access := `Token  This machine needs none. Before you put a proxy in front, set --portal-url or --trusted-proxies:
         a proxy that adds no forwarding header would make every visitor an operator.`
	if !b.Open || !isLoopback(api) {
		secret, err := operatorToken(ctx, s, b.DataDir, now)
		if err != nil {
			return err
		}
		access = fmt.Sprintf(`Token  export CONCLAVE_TOKEN=%s
         The commands need it. In the portal, choose "Use an API token". It is kept in %s`, secret, filepath.Join(b.DataDir, tokenFile))
	}
	ways := "UDP or TCP"
	if i := slices.IndexFunc(b.SIP, func(a signaling.Address) bool { return strings.EqualFold(a.Network, "tls") }); i >= 0 {
		ways += fmt.Sprintf("; TLS at port %d", b.SIP[i].Addr.Port())
	}
	fmt.Fprintf(w, `
Conclave is ready.

  Call   sip:%[1]s@%[2]s      (%[8]s)
         Demo room: guest code 123456, moderator code 987654
         Board (moderated): guest code 234567, moderator code 876543
         End a code with the pound key. From another machine log in as %[3]s / %[4]s.

  baresip   baresip -e "/uanew <sip:me@127.0.0.1>;regint=0" -e "/dial sip:%[1]s@%[2]s"

  SIPp      sipp -sn uac -s %[1]s -i 127.0.0.1 -m 1 -d 10000 %[2]s     (a call of ten seconds that hears the prompts)

  Phones Register as alice (101), bob (102) or carol (103), with the password %[4]s, and dial an extension.
         Unanswered calls to bob and carol go to voice mail: *97. All codes: conclave office show Demo%[7]s
         Or sign in as one of them in a browser: %[5]s/phone/

  Join   conclave rooms link "Demo room"%[7]s     (prints a link: open it in a browser)
  Invite conclave rooms call "Demo room" "+49 89 1234560"%[7]s     (a test phone joins, and plays music)

  See    %[5]s/ in a browser: the portal, with participants and active speakers
  API    %[5]s/api/v1/openapi.json     Try: conclave rooms list%[7]s
  %[9]s
  Health %[5]s/readyz, Prometheus metrics %[5]s/metrics
  Data   %[6]s
  Stop   Ctrl-C
`, b.Number, b.SIP[0].Addr, b.User, b.Password, api, b.DataDir, flags, ways, access)
	return nil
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
