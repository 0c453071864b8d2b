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

// Prefix is the path of the page.
const Prefix = "/phone/"

// Handler serves the page. It turns to the given WebSockets when it loses its own site.
func Handler(standby ...string) http.Handler {
	styles := static.File{Name: "style.css", Text: slices.Concat(join.File("base.css").Text, style)}
	sockets, _ := json.Marshal(append([]string{}, standby...)) // cannot fail
	return static.MustLoad(files, Prefix, styles, static.File{Name: "standby.json", Text: sockets}, console.BrandScript(),
		join.File("icon.svg"), join.File("jssip/jssip.min.js"), join.File("jssip/LICENSE.txt")).Connecting(standby)
}
