package store

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/refusal"
)

// Applications stores customers' call control applications.
type Applications interface {
	// PutApplication adds an application, or replaces the one with its id. ErrConflict: its name is taken. If it serves its account's
	// phones, it takes that role from any other.
	PutApplication(ctx context.Context, p Program) error
	// Application finds one by its id or its name. ErrConflict: several customers have one of that name.
	Application(ctx context.Context, s Scope, idOrName string) (Program, error)
	// PhonesApplication is the one that takes the calls of an account's SIP users.
	PhonesApplication(ctx context.Context, account AccountID) (Program, error)
	// OldestApplication is the first that was added to an account.
	OldestApplication(ctx context.Context, account AccountID) (Program, error)
	ListApplications(ctx context.Context, s Scope, p Page) ([]Program, error)
	// DeleteApplication removes one. It is in use while an access number leads to it.
	DeleteApplication(ctx context.Context, s Scope, id ApplicationID) error
}

// Program is a customer application, which controls calls with verbs.
type Program struct {
	ID         ApplicationID
	CustomerID CustomerID
	AccountID  AccountID // pays for its calls
	Name       string    // unique per customer; normalized by CleanName
	// URL, FallbackURL and Script are tried in this order until one succeeds. Each may be empty.
	URL, FallbackURL, Script string
	StatusURL                string            // receives call status and application errors; optional
	Variables                map[string]string // passed to the application with each call
	Secret                   string            // signs the requests
	Phones                   bool              // handles otherwise unmatched calls of the account's SIP users
	Trusted                  []string          // networks and names of SIP hosts that it may call, as in Forwarding
	ReferNumbers             bool              // sip:refer may name phone numbers
	Carriers                 []string          // those that a target may name as its trunk
	Dialect                  Dialect
	HomeSite                 string // of its conferences
	CreatedAt                time.Time
}

// MayChoose reports whether the application's calls may name a carrier. A costlier one would be at the operator's expense.
func (p Program) MayChoose(carrier string) bool {
	return slices.ContainsFunc(p.Carriers, func(name string) bool { return strings.EqualFold(name, carrier) })
}

// ClientURL is the URL of an application that has no address, and connects to a node to take its calls.
const ClientURL = "client:"

// Dialect selects an application's behaviour where Conclave's first release and jambonz contradict each other.
type Dialect string

// The dialects.
const (
	DialectConclave Dialect = ""
	DialectJambonz  Dialect = "jambonz"
)

// Limits of an application.
const (
	MaxScript      = 32 << 10 // bytes
	maxCarrierName = 100
	maxVariables   = 50
	maxVariable    = 1000 // bytes of a name with its value
)

func (p Program) Validate() error {
	if p.URL+p.Script == "" {
		return refusal.Mark(invalid("application", p.Name, "give it a URL or a script"), "url", "required")
	}
	if len(p.Script) > MaxScript {
		return invalid("script of the application", p.Name, fmt.Sprintf("it has %d bytes; write at most %d", len(p.Script), MaxScript))
	}
	if p.Dialect != DialectConclave && p.Dialect != DialectJambonz {
		return invalid("dialect", string(p.Dialect), "write conclave or jambonz")
	}
	for _, name := range p.Carriers {
		if name == "" || len(name) > maxCarrierName || strings.Contains(name, ",") {
			return invalid("carrier of the application", name, "write a carrier's name, without a comma")
		}
	}
	if len(p.Variables) > maxVariables {
		return invalid("variables of the application", p.Name, fmt.Sprintf("give at most %d", maxVariables))
	}
	for name, value := range p.Variables {
		if name == "" || len(name)+len(value) > maxVariable {
			return invalid("variable", name, fmt.Sprintf("give it a name, and at most %d bytes", maxVariable))
		}
	}
	if p.URL == ClientURL {
		p.URL = ""
	}
	return first(identified("application id", p.ID), identified("account of the application", p.AccountID), needed("application name", p.Name),
		ValidateProgramURL(p.URL), ValidateProgramURL(p.FallbackURL), ValidateProgramURL(p.StatusURL))
}

// ValidateProgramURL checks an application's URL, which may be empty.
func ValidateProgramURL(address string) error {
	u, err := url.Parse(address)
	if address != "" && (err != nil || !slices.Contains([]string{"https", "http", "wss", "ws"}, u.Scheme) || u.Hostname() == "" || len(address) > maxURL) {
		return refusal.Mark(invalid("URL", address, fmt.Sprintf("write https://HOST/PATH or wss://HOST/PATH, in at most %d bytes", maxURL)),
			"", "url")
	}
	return nil
}
