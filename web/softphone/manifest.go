package softphone

import (
	"cmp"
	"encoding/json"
	"net/http"

	"github.com/conclave-voice/conclave/store"
)

// ManifestPattern is the route of Manifest.
const ManifestPattern = "GET " + Prefix + "app.webmanifest"

// accent is the colour of the icons, and of a page without a brand.
const accent = "#0f6b57"

// Manifest serves the web app manifest, with which browsers install the page under the operator's brand.
type Manifest struct {
	Brands store.BrandReader
}

func (m Manifest) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	brand, err := m.Brands.Brand(r.Context(), "")
	if err != nil { // the default name would rename the installed apps
		http.Error(w, "the branding is unavailable", http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", "application/manifest+json")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-cache")
	_ = json.NewEncoder(w).Encode(map[string]any{ // fails only if the client has gone
		"id": Prefix, "start_url": Prefix, "scope": Prefix, "display": "standalone",
		"name": cmp.Or(brand.Name, "Conclave"), "theme_color": cmp.Or(brand.Colour, accent),
		"icons": []map[string]string{icon("192"), icon("512")},
	})
}

// icon describes a handset that suits any brand. Its margin lets a launcher cut it to any shape.
func icon(size string) map[string]string {
	return map[string]string{"src": "icon-" + size + ".png", "sizes": size + "x" + size, "type": "image/png", "purpose": "any maskable"}
}
