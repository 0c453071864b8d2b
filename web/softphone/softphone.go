package softphone

import (
	"embed"
	"encoding/json"
	"net/http"
	"slices"

	"github.com/conclave-voice/conclave/web/meeting"
	"github.com/conclave-voice/conclave/web/portal"
	"github.com/conclave-voice/conclave/web/static"
)

var (
	//go:embed assets/*.html assets/*.js assets/*.png assets/lang
	files embed.FS
	//go:embed assets/phone.css
	style []byte
)

// shared are the meeting page's files that this page uses as if they were in its own folder.
var shared = []string{
	"socket.js", "sip.js", "servers.js", "turn.js", "loopback.js", "devices.js", "sound.js", "dom.js", "wakelock.js",
	"icon.svg", "jssip/jssip.min.js", "jssip/LICENSE.txt",
}

// Prefix is the path of the page.
const Prefix = "/phone/"

// Handler serves the page. It turns to the given WebSockets when it loses its own site.
func Handler(standby ...string) http.Handler {
	return static.Lazy(func() *static.Site { return load(standby) })
}

func load(standby []string) *static.Site {
	styles := static.File{Name: "style.css", Text: slices.Concat(meeting.File("base.css").Text, style)}
	sockets, _ := json.Marshal(append([]string{}, standby...)) // cannot fail
	served := append(portal.Shared(), styles, static.File{Name: "standby.json", Text: sockets})
	for _, name := range shared {
		served = append(served, meeting.File(name))
	}
	return static.MustLoad(files, Prefix, served...).Connecting(standby)
}
