package server

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/signaling"
)

// banner tells how to call in.
func banner(w io.Writer, c Config, sip []signaling.Address, http string) {
	ways := "UDP or TCP"
	if i := slices.IndexFunc(sip, func(a signaling.Address) bool { return strings.EqualFold(a.Network, "tls") }); i >= 0 {
		ways += fmt.Sprintf("; TLS at port %d", sip[i].Addr.Port())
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
         Or sign in as one of them in a browser: http://%[5]s/phone/

  Join   conclave rooms link "Demo room"%[7]s     (prints a link: open it in a browser)
  Invite conclave rooms call "Demo room" "+49 89 1234560"%[7]s     (a test phone joins, and plays music)

  See    http://%[5]s/ in a browser: the portal, with participants and active speakers
  API    http://%[5]s/api/v1/openapi.json; from this machine without a token. Try: conclave rooms list%[7]s
  Health http://%[5]s/readyz, Prometheus metrics http://%[5]s/metrics
  Data   %[6]s
  Stop   Ctrl-C
`, demoNumber, sip[0].Addr, demoUser, demoPassword, http, c.DataDir, where(http), ways)
}

// where is what the commands must be told to find this node.
func where(http string) string {
	if http == DevConfig().HTTP {
		return ""
	}
	return " --api http://" + http
}
