package sipusers

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"regexp"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

// phoneAccounts has the handlers by which customers too can add SIP users. The node generates the passwords, because a guessed one
// lets a stranger make calls that the operator's carriers charge for.
type phoneAccounts struct {
	users       UserResource
	phoneServer string
	drafts      drafts.Drafter
}

func registerPhoneAccounts(s *rest.Server) {
	h := phoneAccounts{users: NewUserResource(s), phoneServer: s.PhoneServer, drafts: drafts.New(s)}
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/sip-users", ID: "add-sip-user", Tag: "Callers",
		Summary: "Add a SIP user with a generated password",
		Doc: "Only this response contains the password. A username that a customer without a SIP domain chooses gets its suffix. " +
			"The setting customer-sip-users limits how many users a customer can add.",
		Access: auth.Manager, Status: http.StatusCreated, Errors: []int{http.StatusConflict}}, h.add)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/sip-users/{username}/password", ID: "reset-sip-password", Tag: "Callers",
		Summary: "Generate a new password for a SIP user",
		Doc:     "Only this response contains it. The old one stops working. Devices have their own, and keep working.",
		Access:  auth.Manager, Errors: []int{http.StatusNotFound, http.StatusConflict}}, drafts.Handler(drafts.New(s), resetSIPPassword))
}

// checkSelfService returns an error for a customer if the operator has reserved the management of SIP users.
func checkSelfService(ctx context.Context, limit int) error {
	if limit == 0 && !auth.CallerOf(ctx).Administers() {
		return refusal.Mark(problem.New(http.StatusForbidden,
			"customers cannot add or remove SIP users, or reset passwords; ask the operator"), "", "ask-operator")
	}
	return nil
}

func (h phoneAccounts) add(ctx context.Context, in *struct{ Body v1.NewSIPUser }) (*rest.Reply[v1.PhoneSettings], error) {
	if err := h.users.CheckMayAdd(ctx); err != nil {
		return nil, err
	}
	var u store.SIPUser
	password := GeneratePassword()
	err := h.drafts.Run(ctx, func(ctx context.Context, d *drafts.Draft) (err error) {
		u, err = AddUser(ctx, d, in.Body, password)
		return err
	})
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.PhoneSettings]{Body: PhoneSettings(h.phoneServer, u, password)}, nil
}

// AddUser creates a SIP user in the draft, unless its name is taken. Call UserResource.CheckMayAdd first.
func AddUser(ctx context.Context, d *drafts.Draft, b v1.NewSIPUser, password string) (store.SIPUser, error) {
	u, err := userToAdd(ctx, d, b.Account, b.Username)
	if err != nil {
		return u, err
	}
	_, err = PutUser(ctx, d, &struct {
		lookup.InUser
		Body v1.PutSIPUser
	}{lookup.InUser{Username: u.Username}, v1.PutSIPUser{
		Account: b.Account, Password: password, CallsOut: b.CallsOut, Name: b.Name, Number: b.Number, SIPUserOffice: b.SIPUserOffice,
	}})
	if err != nil {
		return u, err
	}
	return d.SIPUser(ctx, u.Realm, u.Username)
}

// userToAdd returns the Username and Realm of a new user, unless its name is taken.
func userToAdd(ctx context.Context, d *drafts.Draft, account, name string) (u store.SIPUser, _ error) {
	a, err := lookup.AccountIn(ctx, d, account)
	if err != nil {
		return u, err
	}
	c, err := d.Customer(ctx, store.Scope{}, a.CustomerID)
	if err == nil && !auth.CallerOf(ctx).Administers() {
		name, err = ChosenUsername(c, name)
	}
	if err != nil {
		return u, err
	}
	if u, err = UserToPut(ctx, d, a, name, ""); errors.Is(err, store.ErrNotFound) {
		return u, nil
	}
	return u, cmp.Or[error](err, refusal.Mark(problem.New(http.StatusConflict, "the username %q is taken; choose another", name),
		"username", "taken"))
}

// MayManage reports whether the caller may add and remove SIP users at all.
func (h UserResource) MayManage(ctx context.Context) bool {
	return checkSelfService(ctx, h.customerSIPUsers) == nil
}

// CheckMayAdd returns an error unless the caller may add one more SIP user.
func (h UserResource) CheckMayAdd(ctx context.Context) error {
	limit, caller := h.customerSIPUsers, auth.CallerOf(ctx)
	if err := checkSelfService(ctx, limit); err != nil || caller.Administers() {
		return err
	}
	users, err := h.store.SIPUsersOf(ctx, caller.Scope, store.Page{Limit: limit})
	if err == nil && len(users) >= limit {
		err = refusal.Mark(problem.New(http.StatusConflict, "the limit of %d SIP users is reached; remove one, or ask the operator", limit),
			"", "limit", "max", limit)
	}
	return err
}

var customerUsernames = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9._-]{0,39}$`)

// customerUsername appends the customer's suffix to a name that lacks it. All customers share one realm. With the suffix, none can take
// or discover another's names, or choose a name that other callers dial as a number or a code.
func customerUsername(customer store.CustomerID, name string) (string, error) {
	suffix := store.UsernameSuffix(customer)
	if name = strings.TrimSuffix(name, suffix); !customerUsernames.MatchString(name) {
		return "", refusal.Mark(problem.New(http.StatusUnprocessableEntity,
			"username %q: begin with a letter, and write up to 40 letters, digits, dots, hyphens and underscores", problem.Excerpt(name)),
			"username", "username")
	}
	return name + suffix, nil
}

// GeneratePassword returns 100 random bits in lower-case letters and digits, which can be typed on a phone.
func GeneratePassword() string { return strings.ToLower(rand.Text()[:20]) }

func resetSIPPassword(ctx context.Context, d *drafts.Draft, in *struct {
	lookup.InUser
	lookup.InRealm
}) (*rest.Reply[v1.PhoneSettings], error) {
	if err := checkSelfService(ctx, d.CustomerSIPUsers); err != nil {
		return nil, err
	}
	u, err := visibleUser(ctx, d, d.Realm, in.Realm, in.Username)
	if err != nil {
		return nil, err
	}
	password := GeneratePassword()
	u.HA1MD5, u.HA1SHA256 = screening.HA1(u.LocalName(), u.DigestRealm(), password)
	if err := d.PutSIPUser(ctx, u); err != nil {
		return nil, err
	}
	return &rest.Reply[v1.PhoneSettings]{Body: PhoneSettings(d.PhoneServer, u, password)}, nil
}
