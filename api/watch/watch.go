package watch

import (
	"embed"
	"net/http"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/api/console"
	"github.com/conclave-voice/conclave/api/join"
	"github.com/conclave-voice/conclave/api/static"
)

//go:embed web
var files embed.FS

//go:embed web/page.css
var style []byte

// Prefix is the path of the page.
const Prefix = "/watch/"

// Handler serves the page under Prefix.
var Handler = sync.OnceValue(func() http.Handler {
	styles := static.File{Name: "style.css", Text: slices.Concat(join.File("base.css").Text, style)}
	return static.MustLoad(files, Prefix, styles, join.File("icon.svg"), console.BrandScript())
})
