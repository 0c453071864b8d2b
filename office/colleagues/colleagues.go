package colleagues

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/conclave-voice/conclave/callflow/browser/turn"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// searchHeader has a percent-encoded part of a name, a user name or an extension.
	searchHeader = "Conclave-Search"
	maxSearch    = 64 // characters
	// maxListed also bounds the presence subscriptions of a page.
	maxListed   = 50
	maxContacts = 20
	// A user may search searchBurst times at a node, and then once in each searchInterval.
	searchBurst    = 30
	searchInterval = time.Second
	// maxQueries bounds the searches that wait for the database.
	maxQueries, maxQueriesEach = 64, 16
)

// Users finds SIP users and contacts. replica.Reader implements it.
type Users interface {
	SearchSIPUsers(ctx context.Context, s store.UserSearch) ([]store.SIPUser, error)
	ListContacts(ctx context.Context, s store.Scope, p store.Page) ([]store.Contact, error)
}

// Service answers the searches of a node's softphone pages.
type Service struct {
	// Settings returns those of an office. It is needed once the operator has an emergency route.
	Settings func(context.Context, store.CustomerID) store.Office

	node    *call.Node
	users   Users
	turn    *turn.Servers
	rate    *quota.RateLimiter[string]
	queries *quota.Pool[store.CustomerID]
}

// New returns the service of a node. relays may be nil.
func New(node *call.Node, users Users, relays *turn.Servers) *Service {
	return &Service{
		node: node, users: users, turn: relays,
		rate: quota.NewRateLimiter[string](searchInterval, searchBurst), queries: quota.NewPool[store.CustomerID](maxQueries, maxQueriesEach),
	}
}

type document struct {
	Self       colleague   `json:"self"`
	Colleagues []colleague `json:"colleagues"`
	More       bool        `json:"more,omitempty"` // match the search
	Contacts   []contact   `json:"contacts,omitempty"`
	// Locations are the names among which the user chooses for emergency calls.
	Locations []string `json:"locations,omitempty"`
	// Suffix ends the user names that the customer has chosen. The page hides it.
	Suffix string `json:"suffix"`
	turn.Grant
}

type colleague struct {
	User      string `json:"user"`
	Name      string `json:"name,omitempty"`
	Extension string `json:"extension,omitempty"`
}

func colleagueOf(u store.SIPUser) colleague { return colleague{u.LocalName(), u.Name, u.Extension} }

// Serve handles the OPTIONS of an authenticated user.
func (s *Service) Serve(ctx context.Context, r signaling.Request, from store.SIPUser, account store.Account) signaling.Response {
	text, err := url.PathUnescape(r.Header(searchHeader))
	if err != nil || !isSearch(text) {
		return signaling.Response{Status: 400, Warning: fmt.Sprintf("%s: write up to %d characters, percent-encoded", searchHeader, maxSearch)}
	}
	now := s.node.Clock.Now()
	busy := signaling.Response{Status: 500, RetryAfter: searchInterval, Warning: "too many searches"}
	if !s.rate.Allow(from.Username, now) {
		return busy
	}
	release, err := s.queries.Take(account.CustomerID, 1)
	if err != nil {
		return busy
	}
	defer release()
	ctx, cancel := s.node.StoreContext(ctx)
	defer cancel()
	// The user may be among the results, and one more tells that the list is not complete.
	users, err := s.users.SearchSIPUsers(ctx, store.UserSearch{Customer: account.CustomerID, Realm: from.Realm, Text: text, Limit: maxListed + 2})
	if err != nil {
		s.node.Logger.Warn("searching colleagues failed", "user", from.Username, "error", err)
		return signaling.Response{Status: 500, RetryAfter: call.RetryAfter}
	}
	users = slices.DeleteFunc(users, func(u store.SIPUser) bool { return u.Username == from.Username })
	d := document{Self: colleagueOf(from), Colleagues: []colleague{}, More: len(users) > maxListed}
	for _, u := range users[:min(len(users), maxListed)] {
		d.Colleagues = append(d.Colleagues, colleagueOf(u))
	}
	d.Contacts = s.contacts(ctx, account.CustomerID, text)
	emergency := len(s.node.Carriers.EmergencyRoutes()) > 0
	if emergency && text == "" {
		d.Locations = slices.Sorted(maps.Keys(s.Settings(ctx, account.CustomerID).Emergency.Locations))
	}
	if !account.Blocked || emergency {
		d.Grant = s.turn.For(turn.User{Customer: account.CustomerID, Caller: from.Key()}, now)
	}
	d.Suffix = store.UsernameSuffix(account.CustomerID)
	data, _ := json.Marshal(d) // cannot fail for these types
	return signaling.Response{Status: 200, Body: signaling.Body{Type: signaling.ColleaguesType, Data: data}}
}

func isSearch(text string) bool {
	return utf8.ValidString(text) && utf8.RuneCountInString(text) <= maxSearch && !slices.ContainsFunc([]rune(text), unicode.IsControl)
}
