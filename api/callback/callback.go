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

	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/telephone"
)

// Path is where the page is served.
const Path = "/callback"

//go:embed page.html
var html string

var page = template.Must(template.New("callback").Parse(html))

const (
	// policy lets the page load nothing, and send its form to where it comes from.
	policy = "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"
	// maxForm bounds what is sent to it.
	maxForm = 4096
	// ringTime bounds what is asked before the telephone rings.
	ringTime = 10 * time.Second
)

// Ringer rings telephones; callflow/app/callback implements it.
type Ringer interface {
	RingBack(ctx context.Context, phone store.CallbackPhone, to, by string) (store.CallID, error)
}

// Phones knows the telephones.
type Phones interface {
	CallbackPhone(ctx context.Context, s store.Scope, number string) (store.CallbackPhone, error)
}

// Config is what the page needs. All fields must be set.
type Config struct {
	Phones  Phones
	Ringer  Ringer
	Guard   *screening.Guard
	Country telephone.Country
	// Refusal says why a call is refused, in words for whoever asked; false: that is no business of theirs.
	Refusal func(error) bool
	Logger  hclog.Logger
}

// view is what the page shows.
type view struct {
	Number, To, Problem string
	Rings               bool
}

// site is the page as a node has it.
type site struct {
	Config
	turn chan struct{} // of size 1: whose PIN is looked at
}

// New makes the page's handler.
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

// wrong is what is said of a number that is not known, too: nobody is to learn which are.
const wrong = "The number or the PIN is wrong."

// ring does what the form asks for.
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

// nobody is the hash of no PIN: to look at it takes as long as at another.
var nobody = sync.OnceValue(func() []byte {
	hash, _ := bcrypt.GenerateFromPassword([]byte("no PIN has letters"), bcrypt.DefaultCost) // only a long one fails
	return hash
})

// admit finds the telephone of a number, if the PIN is right. It looks at one entry only. If it tried those of all
// customers, one of them could guess another's PIN by changing its own, and never be wrong.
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
		hash = nobody()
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

// After each PIN the checks pause for restFactor times as long, so that strangers cannot use up a processor that callers need. A
// check that was slow because the machine is busy must not make the next request time out, so the pause is at most maxRest.
const restFactor, maxRest = 4, time.Second

// compare says whether a PIN has a hash.
func (c site) compare(ctx context.Context, hash []byte, pin string) (bool, error) {
	select {
	case c.turn <- struct{}{}:
	case <-ctx.Done():
		return false, context.Cause(ctx)
	}
	began := time.Now()
	right := bcrypt.CompareHashAndPassword(hash, []byte(pin)) == nil
	time.AfterFunc(min(restFactor*time.Since(began), maxRest), func() { <-c.turn })
	return right, nil
}
