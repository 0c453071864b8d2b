package phone

import (
	"embed"
	"net/http"
	"slices"
	"sync"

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

// Handler serves the page.
var Handler = sync.OnceValue(func() http.Handler {
	styles := static.File{Name: "style.css", Text: slices.Concat(join.File("base.css").Text, style)}
	return static.MustLoad(files, Prefix, styles, console.BrandScript(), join.File("icon.svg"),
		join.File("jssip/jssip.min.js"), join.File("jssip/LICENSE.txt"))
})
