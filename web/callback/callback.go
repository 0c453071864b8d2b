package callback

import (
	"bytes"
	"context"
	_ "embed"
	"errors"
	"html/template"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/go-hclog"
	"golang.org/x/crypto/bcrypt"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

// Path is where the page is served.
const Path = "/callback"

//go:embed page.html
var html string

var page = template.Must(template.New("callback").Parse(html))

const (
	// policy lets the page load nothing, and post its form only to its own origin.
	policy = "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"
	// maxForm bounds the request body.
	maxForm = 4096
	// ringTime bounds the queries before the phone rings.
	ringTime = 10 * time.Second
)

// Ringer calls phones; callflow/app/callback implements it.
type Ringer interface {
	RingBack(ctx context.Context, phone store.CallbackPhone, to, by string) (store.CallID, error)
}

// Phones looks up callback phones.
type Phones interface {
	CallbackPhone(ctx context.Context, s store.Scope, number string) (store.CallbackPhone, error)
}

// Config is what the page needs. All fields must be set.
type Config struct {
	Phones  Phones
	Ringer  Ringer
	Guard   *screening.Guard
	Country telephone.Country
	// Refusal reports whether an error is a refusal that the requester may see.
	Refusal func(error) bool
	Logger  hclog.Logger
}

// view is the data of the page's template.
type view struct {
	Number, To, Problem string
	Rings               bool
}

// site serves the page.
type site struct {
	Config
	turn chan struct{} // size 1: serializes PIN checks
}

// New returns the page's handler.
func New(config Config) http.Handler {
	c := site{config, make(chan struct{}, 1)}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		v, status := view{}, http.StatusOK
		switch r.Method {
		case http.MethodGet, http.MethodHead:
		case http.MethodPost:
			v, status = c.ring(w, r)
		default:
			w.Header().Set("Allow", "GET, HEAD, POST")
			http.Error(w, "only GET and POST are allowed", http.StatusMethodNotAllowed)
			return
		}
		var text bytes.Buffer
		if err := page.Execute(&text, v); err != nil {
			c.Logger.Error("rendering the callback page failed", "error", err)
		}
		h := w.Header()
		h.Set("Content-Type", "text/html; charset=utf-8")
		h.Set("Content-Security-Policy", policy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Cache-Control", "no-store")
		w.WriteHeader(status)
		_, _ = w.Write(text.Bytes())
	})
}

// wrong is also shown for an unknown number, so that numbers cannot be enumerated.
const wrong = "The number or the PIN is wrong."

// ring handles a submitted form.
func (c site) ring(w http.ResponseWriter, r *http.Request) (view, int) {
	r.Body = http.MaxBytesReader(w, r.Body, maxForm)
	if err := r.ParseForm(); err != nil {
		return view{Problem: "The form could not be read."}, http.StatusBadRequest
	}
	v := view{Number: r.PostForm.Get("number"), To: r.PostForm.Get("to")}
	ctx, cancel := context.WithTimeout(r.Context(), ringTime)
	defer cancel()
	scope := store.Scope{CustomerID: store.CustomerID(r.URL.Query().Get("customer"))}
	phone, err := c.admit(ctx, scope, v.Number, r.PostForm.Get("pin"), r.RemoteAddr)
	switch {
	case errors.Is(err, errWrong):
		v.Problem = wrong
		return v, http.StatusForbidden
	case err == nil:
		_, err = c.Ringer.RingBack(ctx, phone, v.To, "the callback page")
	}
	switch {
	case err == nil:
		v.Rings = true
		return v, http.StatusAccepted
	case c.Refusal(err):
		v.Problem = "The callback was rejected: " + err.Error()
		return v, http.StatusConflict
	}
	c.Logger.Error("callback failed", "error", err)
	v.Problem = "The callback failed. Please try again later."
	return v, http.StatusServiceUnavailable
}

var errWrong = errors.New("wrong number or PIN")

// dummyHash matches no PIN, and takes as long to compare as a real hash.
var dummyHash = sync.OnceValue(func() []byte {
	hash, _ := bcrypt.GenerateFromPassword([]byte("no PIN has letters"), bcrypt.DefaultCost) // fails only for a long PIN
	return hash
})

// admit returns the phone with a number, if the PIN is right. It checks only one entry. If it tried those of all customers, one could
// guess another's PIN by changing its own, without any failed attempt.
func (c site) admit(ctx context.Context, scope store.Scope, typed, pin, from string) (store.CallbackPhone, error) {
	source, err := netip.ParseAddrPort(from)
	if err != nil {
		return store.CallbackPhone{}, err
	}
	number, err := c.Country.Typed(typed)
	if err != nil {
		return store.CallbackPhone{}, errWrong
	}
	if scope.CustomerID != "" && uuid.Validate(string(scope.CustomerID)) != nil {
		return store.CallbackPhone{}, errWrong
	}
	// The right PIN of one customer's entry must not reset the count of wrong ones for another's.
	login := screening.Login("callback", number+string(scope.CustomerID), source.Addr().Unmap(), false)
	if c.Guard.Locked(login) {
		return store.CallbackPhone{}, errWrong
	}
	phone, err := c.Phones.CallbackPhone(ctx, scope, number)
	if err != nil && !errors.Is(err, store.ErrNotFound) && !errors.Is(err, store.ErrConflict) {
		return phone, err
	}
	hash := []byte(phone.PIN)
	if len(hash) == 0 {
		hash = dummyHash()
	}
	right, err := c.compare(ctx, hash, pin)
	if err != nil {
		return phone, err
	}
	ruling := c.Guard.Judge(login, right)
	if ruling.Locked > 0 {
		c.Logger.Warn("callback PIN locked after repeated wrong attempts", "number", number, "source", source.Addr())
	}
	if !ruling.Accepted {
		return phone, errWrong
	}
	return phone, nil
}

// After each PIN the checks pause for pauseFactor times as long, so that strangers cannot use up a processor that callers need. A check
// that was slow because the machine is busy must not make the next request time out, so the pause is at most maxPause.
const pauseFactor, maxPause = 4, time.Second

// compare reports whether a PIN matches a hash.
func (c site) compare(ctx context.Context, hash []byte, pin string) (bool, error) {
	select {
	case c.turn <- struct{}{}:
	case <-ctx.Done():
		return false, context.Cause(ctx)
	}
	began := time.Now()
	right := bcrypt.CompareHashAndPassword(hash, []byte(pin)) == nil
	time.AfterFunc(min(pauseFactor*time.Since(began), maxPause), func() { <-c.turn })
	return right, nil
}
