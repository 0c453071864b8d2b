package portal

import (
	"embed"
	"net/http"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/web/static"
)

//go:embed assets
var files embed.FS

// Prefix is the path that the portal is served under.
const Prefix = "/console/"

// Handler serves the portal under Prefix.
func Handler() http.Handler { return static.Lazy(pages) }

var pages = sync.OnceValue(func() *static.Site {
	styles := static.File{Name: "style.css", Text: slices.Concat(asset("style.css"), asset("calls.css"))}
	return static.MustLoad(files, Prefix, tablesScript(), styles)
})

// Shared returns the modules that the other pages use as if they were in their own folders: branding, translation, and the common
// sign-out of the portal and the softphone.
func Shared() (shared []static.File) {
	for _, name := range []string{"brand.js", "language.js", "preferences.js", "phonesignin.js"} {
		shared = append(shared, static.File{Name: name, Text: asset(name)})
	}
	return shared
}

func asset(name string) []byte {
	text, err := files.ReadFile("assets/" + name)
	if err != nil { // the files are embedded
		panic(err)
	}
	return text
}
