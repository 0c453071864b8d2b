package provisioning

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/contain"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/store"
)

// Prefix begins the path of each device's URL.
const Prefix = "/provision/"

const (
	// Each device has this rate, and so have the wrong URLs of each network. So a whole floor can start at once behind one address,
	// beside a revoked phone that keeps trying.
	requestInterval, requestBurst = 2 * time.Second, 30
	lookupTimeout                 = 5 * time.Second
)

// Directory reads the replica, and the store within store.Confirm.
type Directory interface {
	SIPUser(ctx context.Context, realm, username string) (store.SIPUser, error)
	SIPUserByExtension(ctx context.Context, c store.CustomerID, extension string) (store.SIPUser, error)
	Account(ctx context.Context, s store.Scope, id store.AccountID) (store.Account, error)
	Office(ctx context.Context, c store.CustomerID) (store.Office, error)
	SIPUsersOf(ctx context.Context, s store.Scope, p store.Page) ([]store.SIPUser, error)
	ListContacts(ctx context.Context, s store.Scope, p store.Page) ([]store.Contact, error)
}

// Config configures a Handler.
type Config struct {
	Directory Directory
	Realm     string
	Servers   []Server // one or two
	Templates Templates
	Origin    string // of the devices' URLs
	// Confidential reports whether the response to a request may have a password.
	Confidential func(*http.Request) bool
	Clock        clockwork.Clock
	Logger       hclog.Logger
}

// Handler serves the paths below Prefix. It never logs one.
type Handler struct {
	config  Config
	devices *quota.RateLimiter[store.DeviceID]
	misses  *quota.RateLimiter[netip.Prefix]
}

func NewHandler(c Config) *Handler {
	return &Handler{
		config:  c,
		devices: quota.NewRateLimiter[store.DeviceID](requestInterval, requestBurst),
		misses:  quota.NewRateLimiter[netip.Prefix](requestInterval, requestBurst),
	}
}

var errTooOften = errors.New("too many requests")

func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	if !h.config.Confidential(r) { // after a redirect, the phone would go on sending its secret in the clear
		http.Error(w, "Settings are served only by HTTPS.", http.StatusForbidden)
		return
	}
	// The server's own recovery from a panic would log the path.
	switch err := contain.Do("request", h.config.Logger, func() error { return h.serve(w, r) }); {
	case err == nil:
	case errors.Is(err, store.ErrNotFound):
		http.Error(w, "There is no such file, or its URL is revoked.", http.StatusNotFound)
	case errors.Is(err, errTooOften):
		w.Header().Set("Retry-After", "60")
		http.Error(w, "Too many requests. Try again in a minute.", http.StatusTooManyRequests)
	default:
		h.config.Logger.Warn("cannot serve a device's settings", "source", r.RemoteAddr, "error", err)
		http.Error(w, "The settings are unavailable. Try again later.", http.StatusServiceUnavailable)
	}
}

func (h *Handler) serve(w http.ResponseWriter, r *http.Request) error {
	ctx, cancel := context.WithTimeout(r.Context(), lookupTimeout)
	defer cancel()
	text, name, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, Prefix), "/")
	t, ok := parseToken(text)
	if !ok {
		return store.ErrNotFound
	}
	from, _ := netip.ParseAddrPort(r.RemoteAddr)
	l, err := h.authenticate(ctx, t, from.Addr())
	format := formats[l.device.Vendor]
	switch {
	case err != nil:
		return err
	case !h.devices.Allow(l.device.ID, h.config.Clock.Now()):
		return errTooOften
	case name != "" && name == format.phoneBook:
		return h.servePhoneBook(ctx, w, l)
	case name != "" && !format.files.MatchString(name):
		return store.ErrNotFound
	}
	settings, err := h.config.settingsOf(ctx, l)
	if err != nil {
		return err
	}
	if format.phoneBook == "" {
		if settings.PhoneBook, err = h.config.phoneBookOf(ctx, l.user); err != nil {
			return err
		}
	}
	settings.URL = cmp.Or(h.config.Origin, "https://"+r.Host) + Prefix + t.encode()
	file, err := h.config.Templates.render(l.device.Vendor, settings)
	if err != nil {
		return err
	}
	h.config.Logger.Info("device fetched its settings", "user", l.user.Username, "device", l.device.ID, "source", from.Addr())
	send(w, format.contentType(), file)
	return nil
}

func send(w http.ResponseWriter, contentType string, file []byte) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Content-Length", strconv.Itoa(len(file))) // spares simple clients the chunked encoding
	_, _ = w.Write(file)                                      // the phone may have gone
}

// login is what a valid URL stands for.
type login struct {
	user     store.SIPUser
	device   store.Device
	password string
}

// authenticate asks the store about a token that the replica lacks, because it may be new, but only within its network's rate.
func (h *Handler) authenticate(ctx context.Context, t token, from netip.Addr) (l login, err error) {
	mayMiss := sync.OnceValue(func() bool { return h.misses.Allow(quota.Network(from), h.config.Clock.Now()) })
	store.Confirm(ctx, func(ctx context.Context) (refused bool) {
		var found bool
		if l.user, err = h.config.Directory.SIPUser(ctx, h.config.Realm, t.username); err == nil {
			if l.device, l.password, found = t.open(l.user); !found {
				err = store.ErrNotFound
			}
		}
		return err != nil && mayMiss()
	})
	if err != nil && !mayMiss() {
		err = errTooOften
	}
	return l, err
}
