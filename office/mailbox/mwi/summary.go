package mwi

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/notifier"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/store"
)

const (
	event       = "message-summary"
	contentType = "application/simple-message-summary"
	// codeLifetime is the age at which a customer's cached code is read again.
	codeLifetime = time.Minute
)

// summary returns a document (RFC 3842 section 5.2). The account is what the phone's message key dials.
func summary(fresh, heard int, code, host string) []byte {
	waiting, account := "no", ""
	if fresh > 0 {
		waiting = "yes"
	}
	if code != "" && host != "" {
		account = "Message-Account: sip:" + strings.ReplaceAll(code, "#", "%23") + "@" + host + "\r\n"
	}
	return fmt.Appendf(nil, "Messages-Waiting: %s\r\n%sVoice-Message: %d/%d (0/0)\r\n", waiting, account, fresh, heard)
}

// hostOf returns the host and port of a SIP URI.
func hostOf(uri string) string {
	_, rest, _ := strings.Cut(uri, "@")
	host, _, _ := strings.Cut(rest, ";")
	return host
}

// sharedAccount returns what opens the mailbox that a URI names, with or without the code.
func sharedAccount(code, uri string) string {
	_, rest, _ := strings.Cut(uri, ":")
	user, _, _ := strings.Cut(rest, "@")
	if plain, _ := url.PathUnescape(user); strings.HasPrefix(plain, code) {
		return user
	}
	return code + user
}

// codes caches the voice mail code of each customer, because a document must not wait for the database.
type codes struct {
	directory directory.Directory
	clock     clockwork.Clock
	cached    sync.Map // store.CustomerID to cachedCode
}

type cachedCode struct {
	code string
	at   time.Time
}

func (c *codes) get(customer store.CustomerID) (code string, current bool) {
	v, _ := c.cached.Load(customer)
	cached, found := v.(cachedCode)
	return cached.code, found && c.clock.Since(cached.at) < codeLifetime
}

func (c *codes) read(ctx context.Context, customer store.CustomerID) string {
	code, _ := c.directory.Settings(ctx, customer).Code(store.FeatureVoiceMail)
	c.cached.Store(customer, cachedCode{code, c.clock.Now()})
	return code
}

// Event is that of a notifier.Package, as are the following methods.
func (*Service) Event() string { return event }

func (*Service) ContentType() string { return contentType }

// Resolve finds the subscriber's own mailbox or one that is shared with it, by any of the names that phones use for it.
func (s *Service) Resolve(ctx context.Context, u store.SIPUser, customer store.CustomerID, target string) (name string, found bool) {
	if unescaped, err := url.PathUnescape(target); err == nil && target != u.Username {
		target = unescaped
	}
	target = strings.TrimPrefix(target, s.codes.read(ctx, customer))
	if target == "" || target == u.LocalName() || target == u.Extension {
		return u.Key(), true
	}
	owner, found := s.config.Directory.Colleague(ctx, customer, target)
	lamp, allowed := s.config.Mailboxes.LampOf(mailbox.Of(customer, owner), u)
	return lamp.Name(), found && allowed
}

func (s *Service) Document(r notifier.Resource, v notifier.View) []byte {
	lamp := mailbox.LampNamed(r.Customer, r.Name)
	code, current := s.codes.get(r.Customer)
	if !current {
		s.queue.add(lamp.Box, job{readCode: true})
	}
	if lamp.Shared() && code != "" {
		code = sharedAccount(code, v.Entity)
	}
	fresh, heard := s.config.Mailboxes.Shown(lamp)
	return summary(fresh, heard, code, hostOf(v.Entity))
}
