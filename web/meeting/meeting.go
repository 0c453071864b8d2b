package meeting

import (
	"embed"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/conclave-voice/conclave/web/portal"
	"github.com/conclave-voice/conclave/web/static"
)

//go:embed assets
var files embed.FS

// Prefix is followed by the id of a room.
const Prefix = "/join/"

// Handler serves the same page for every id: whether there is such a room is not for everybody to know. The page may also open
// the given WebSockets.
func Handler(sockets ...string) http.Handler {
	return static.Lazy(func() *static.Site { return pages().Connecting(sockets) })
}

var pages = sync.OnceValue(func() *static.Site {
	styles := static.File{Name: "style.css", Text: slices.Concat(File("base.css").Text, File("page.css").Text, File("meeting.css").Text)}
	site := static.MustLoad(files, Prefix, append(portal.Shared(), styles)...)
	site.Leads = func(name string) bool { return !strings.ContainsAny(name, "./") }
	return site
})

// File returns one of the page's files for another page to share. It panics if the program has no such file.
func File(name string) static.File {
	text, err := files.ReadFile("assets/" + name)
	if err != nil {
		panic(err)
	}
	return static.File{Name: name, Text: text}
}
