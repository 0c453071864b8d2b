package brand

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"regexp"

	"github.com/google/uuid"
	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/store"
)

// Prefix is the path that Handler serves.
const Prefix = "/api/brand/"

// LogoPath returns the path of a logo's image; it is empty for an empty id.
func LogoPath(id store.LogoID) string {
	if id == "" {
		return ""
	}
	return Prefix + "logos/" + string(id) + ".png"
}

// appearance is what brand.js applies. Empty fields leave the page as it is.
type appearance struct {
	Name       string            `json:"name,omitempty"`
	Logo       string            `json:"logo,omitempty"`
	Properties map[string]string `json:"properties,omitempty"`
}

type handler struct {
	brands store.BrandReader
	logger hclog.Logger
}

// Handler serves, below Prefix and without a token:
//
//	appearance?room=ID       the appearance of a room's meeting page, or without a room that of the portal
//	appearance?colour=HEX    the same with another colour, for a preview
//	logos/ID.png             a logo
//
// An unknown room gets the operator's brand, as does a room whose customer has none.
func Handler(brands store.BrandReader, logger hclog.Logger) http.Handler {
	h, mux := handler{brands, logger}, http.NewServeMux()
	mux.HandleFunc("GET "+Prefix+"appearance", h.serveAppearance)
	mux.HandleFunc("GET "+Prefix+"logos/{file}", h.serveLogo)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", "default-src 'none'")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Cache-Control", "no-store")
		mux.ServeHTTP(w, r)
	})
}

func (h handler) serveAppearance(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	b, err := h.brandFor(r.Context(), query.Get("room"))
	if err != nil {
		h.unavailable(w, err)
		return
	}
	a := appearance{Name: b.Name, Logo: LogoPath(b.Logo)}
	if text := cmp.Or(query.Get("colour"), b.Colour); text != "" {
		colour, err := ParseColour(text)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		a.Properties = properties(colour)
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(a) // fails only if the client has gone
}

// brandFor lays a customer's brand over the operator's. Name and logo go together, so that no page mixes those of two companies.
func (h handler) brandFor(ctx context.Context, room string) (store.Brand, error) {
	b, err := h.brands.Brand(ctx, "")
	if err != nil || uuid.Validate(room) != nil {
		return b, err
	}
	own, err := h.brands.BrandOfRoom(ctx, store.RoomID(room))
	if own.Name != "" || own.Logo != "" {
		b.Name, b.Logo = own.Name, own.Logo
	}
	b.Colour = cmp.Or(own.Colour, b.Colour)
	return b, err
}

var logoFile = regexp.MustCompile(`^([0-9a-f]{32})\.png$`)

func (h handler) serveLogo(w http.ResponseWriter, r *http.Request) {
	name := logoFile.FindStringSubmatch(r.PathValue("file"))
	if name == nil {
		http.NotFound(w, r)
		return
	}
	switch image, err := h.brands.Logo(r.Context(), store.LogoID(name[1])); {
	case errors.Is(err, store.ErrNotFound):
		http.NotFound(w, r)
	case err != nil:
		h.unavailable(w, err)
	default:
		w.Header().Set("Content-Type", "image/png")
		w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
		_, _ = w.Write(image) // fails only if the client has gone
	}
}

// unavailable logs at level debug, because anybody can repeat the request, and a database outage has its own alarm.
func (h handler) unavailable(w http.ResponseWriter, err error) {
	h.logger.Debug("reading the branding failed", "error", err)
	http.Error(w, "the branding is unavailable", http.StatusServiceUnavailable)
}
