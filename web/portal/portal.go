package portal

import (
	"embed"
	"net/http"
	"sync"

	"github.com/conclave-voice/conclave/web/static"
)

//go:embed assets
var files embed.FS

//go:embed assets/brand.js
var brandScript []byte

// Prefix is the path that the portal is served under.
const Prefix = "/console/"

// Handler serves the portal under Prefix.
var Handler = sync.OnceValue(func() http.Handler {
	return static.MustLoad(files, Prefix, tablesScript())
})

// BrandScript returns the module that applies the branding, for other pages to share.
func BrandScript() static.File { return static.File{Name: "brand.js", Text: brandScript} }

//go:embed assets/phonesignin.js
var phoneSignInScript []byte

// PhoneSignInScript returns the module by which the portal and the softphone sign out together.
func PhoneSignInScript() static.File {
	return static.File{Name: "phonesignin.js", Text: phoneSignInScript}
}
