package phone

import (
	"embed"
	"encoding/json"
	"net/http"
	"slices"

	"github.com/conclave-voice/conclave/api/console"
	"github.com/conclave-voice/conclave/api/join"
	"github.com/conclave-voice/conclave/api/static"
)

var (
	//go:embed web/*.html web/*.js
	files embed.FS
	//go:embed web/phone.css
	style []byte
)

// shared are the meeting page's files that this page uses as if they were in its own folder.
var shared = []string{
	"socket.js", "sip.js", "servers.js", "turn.js", "loopback.js", "devices.js", "sound.js", "preferences.js", "dom.js",
	"icon.svg", "jssip/jssip.min.js", "jssip/LICENSE.txt",
}

// Prefix is the path of the page.
const Prefix = "/phone/"

// Handler serves the page. It turns to the given WebSockets when it loses its own site.
func Handler(standby ...string) http.Handler {
	styles := static.File{Name: "style.css", Text: slices.Concat(join.File("base.css").Text, style)}
	sockets, _ := json.Marshal(append([]string{}, standby...)) // cannot fail
	served := []static.File{styles, {Name: "standby.json", Text: sockets}, console.BrandScript(), console.PhoneSignInScript()}
	for _, name := range shared {
		served = append(served, join.File(name))
	}
	return static.MustLoad(files, Prefix, served...).Connecting(standby)
}
