package watch

import (
	"embed"
	"net/http"
	"slices"

	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/web/meeting"
	"github.com/conclave-voice/conclave/web/portal"
	"github.com/conclave-voice/conclave/web/static"
)

//go:embed assets
var files embed.FS

//go:embed assets/page.css
var style []byte

// Prefix is the path of the page.
const Prefix = weblink.WatchPath

// Handler serves the page under Prefix.
func Handler() http.Handler { return static.Lazy(load) }

func load() *static.Site {
	styles := static.File{Name: "style.css", Text: slices.Concat(meeting.File("base.css").Text, style)}
	return static.MustLoad(files, Prefix, append(portal.Shared(), styles, meeting.File("icon.svg"))...)
}
