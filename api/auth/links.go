package auth

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/mail"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

const (
	// InvitationLifetime is how long the link in an invitation is valid.
	InvitationLifetime = 7 * 24 * time.Hour
	// ResetInterval is the minimum time between two password reset e-mails to a person.
	ResetInterval = 10 * time.Minute
	// ResetDelay is how long RequestReset takes, whether or not the address is known.
	ResetDelay = time.Second

	resetLifetime = time.Hour
	portalPath    = "/console/"
	// welcomePath precedes a link's secret. Browsers do not send the fragment, so it stays out of logs.
	welcomePath = portalPath + "#/welcome/"
)

// newLink replaces a person's one-time link, and returns its secret.
func (s *Service) newLink(ctx context.Context, scope store.Scope, id store.PersonID, ttl time.Duration) (string, store.Person, error) {
	secret := NewSecret()
	p, err := s.cfg.Store.EditPerson(ctx, scope, id, func(p *store.Person) error {
		p.Link, p.LinkEnds = HashToken(secret), s.now().Add(ttl).Truncate(time.Second)
		return nil
	}, "")
	return secret, p, err
}

// Invite creates a link with which a person chooses a password, and optionally sends it by e-mail.
func (s *Service) Invite(ctx context.Context, idOrEmail string, byMail bool) (v1.PersonLink, error) {
	caller := CallerOf(ctx)
	p, err := s.Person(ctx, idOrEmail)
	if err != nil {
		return v1.PersonLink{}, err
	}
	var sender mail.Sender
	if caller.Role != store.TokenOperator {
		sender.Customer = p.CustomerID
	}
	if byMail {
		if err := s.checkCanMail(ctx, sender); err != nil { // before the new link invalidates the old one
			return v1.PersonLink{}, err
		}
	}
	secret, p, err := s.newLink(ctx, caller.Scope, p.ID, InvitationLifetime)
	if err != nil {
		return v1.PersonLink{}, err
	}
	link := s.cfg.PortalURL + welcomePath + secret
	if byMail {
		text := "Hello " + p.Name + ",\n\n" + invitedBy(caller) + " to the conference portal. Choose a password here:\n\n" +
			link + "\n\nThe link can be used once, until " + p.LinkEnds.Format("2 January 2006, 15:04") + " UTC.\n"
		err = s.cfg.Mail.SendAs(sender, mail.Message{Subject: "Your invitation to the conference portal", Text: text}, p.Email)
	}
	return v1.PersonLink{Link: link, EndsAt: p.LinkEnds, Mailed: byMail}, err
}

func (s *Service) checkCanMail(ctx context.Context, sender mail.Sender) error {
	if s.cfg.PortalURL == "" {
		return refusal.Mark(problem.New(http.StatusConflict,
			"the portal's public address is not configured; set portal-url, or copy the link"), "", "no-mail")
	}
	if err := s.cfg.Mail.Check(sender); err != nil || sender.Customer == "" {
		return err
	}
	for page := (store.Page{Limit: 1000}); ; {
		accounts, err := s.cfg.Store.ListAccounts(ctx, store.Scope{CustomerID: sender.Customer}, page)
		switch {
		case err != nil, slices.ContainsFunc(accounts, func(a store.Account) bool { return !a.Blocked }):
			return err
		case len(accounts) < page.Limit:
			return refusal.Mark(problem.New(http.StatusForbidden,
				"the customer has no unblocked account, so no e-mail is sent for it; copy the link"), "", "no-mail")
		}
		page.After = string(accounts[len(accounts)-1].ID)
	}
}

// invitedBy begins an invitation. It names the sender only if that is a person.
func invitedBy(c Caller) string {
	if c.Person == "" {
		return "You are invited"
	}
	return c.Name + " has invited you"
}

// RequestReset e-mails a password reset link to each person who has the address.
func (s *Service) RequestReset(ctx context.Context, address string) error {
	if s.cfg.PortalURL == "" || !s.cfg.Mail.Sends() {
		return refusal.Mark(problem.New(http.StatusConflict,
			"this portal cannot send e-mail; ask the person who invited you for a new link"), "", "no-reset-mail")
	}
	email, _, err := store.CleanEmail(address)
	if err != nil {
		return err
	}
	delay := s.cfg.Clock.NewTimer(ResetDelay)
	defer delay.Stop()
	people, err := s.cfg.Store.PeopleByEmail(ctx, email)
	for _, p := range people {
		err = errors.Join(err, s.sendResetLink(ctx, p, len(people) > 1))
	}
	if err != nil {
		s.cfg.Logger.Error("password reset e-mail failed", "error", err)
	}
	select {
	case <-delay.Chan():
	case <-ctx.Done():
	}
	if errors.Is(err, mail.ErrQuota) || errors.Is(err, mail.ErrFull) {
		return problem.New(http.StatusServiceUnavailable, "no e-mail can be sent now: try again later, or ask your manager for a link")
	}
	return nil
}

// sendResetLink names the customer in the e-mail if several people share the address.
func (s *Service) sendResetLink(ctx context.Context, p store.Person, sharedAddress bool) error {
	if left := p.LinkEnds.Sub(s.now()); p.Link != "" && left <= resetLifetime && left > resetLifetime-ResetInterval {
		return nil // one has just been sent
	}
	sender := mail.Sender{Customer: p.CustomerID, SignIn: true}
	if err := s.cfg.Mail.Check(sender); err != nil {
		return err
	}
	customer := ""
	if sharedAddress && p.CustomerID != "" {
		customers, err := s.cfg.Store.ListCustomers(ctx, store.Scope{CustomerID: p.CustomerID}, store.Page{Limit: 1})
		if err != nil || len(customers) == 0 {
			return err
		}
		customer = " for your account at " + customers[0].Name
	}
	secret, p, err := s.newLink(ctx, store.Scope{CustomerID: p.CustomerID}, p.ID, resetLifetime)
	if err != nil {
		return err
	}
	text := "Hello " + p.Name + ",\n\nchoose a new password" + customer + " here:\n\n" + s.cfg.PortalURL + welcomePath + secret +
		"\n\nThe link can be used once, until " + p.LinkEnds.Format("15:04") + " UTC. If you did not request it, ignore this e-mail.\n"
	return s.cfg.Mail.SendAs(sender, mail.Message{Subject: "Reset your conference portal password", Text: text}, p.Email)
}

// LinkOwner returns the person whose valid link has the secret.
func (s *Service) LinkOwner(ctx context.Context, secret string) (store.Person, error) {
	unknown := refusal.Mark(problem.New(http.StatusNotFound, "the link has been used or has expired; request a new one"),
		"", "link-expired")
	if !wellFormed(secret) {
		return store.Person{}, unknown
	}
	p, err := s.cfg.Store.PersonByLink(ctx, HashToken(secret))
	if errors.Is(err, store.ErrNotFound) || err == nil && !s.now().Before(p.LinkEnds) {
		return p, unknown
	}
	return p, err
}

// ChoosePassword sets the password of a link's owner, and invalidates the link.
func (s *Service) ChoosePassword(ctx context.Context, in v1.ChoosePassword) (store.Person, error) {
	p, err := s.LinkOwner(ctx, in.Secret)
	if err != nil {
		return p, err
	}
	hash, err := hashNewPassword(in.Password, p)
	if err != nil {
		return p, err
	}
	return s.consumeLink(ctx, p, in.Secret, func(p *store.Person) { p.Password = hash })
}

// consumeLink changes a link's owner and invalidates the link, in one transaction. The audit trail names the owner as the author.
func (s *Service) consumeLink(ctx context.Context, p store.Person, secret string, change func(*store.Person)) (store.Person, error) {
	requestOf(ctx).caller = Caller{Name: p.Name, Token: store.TokenID(p.ID), Role: p.Role, Scope: store.Scope{CustomerID: p.CustomerID}}
	return s.cfg.Store.EditPerson(ctx, store.Scope{}, p.ID, func(p *store.Person) error {
		if p.Link != HashToken(secret) {
			return refusal.Mark(problem.New(http.StatusNotFound, "the link has just been used"), "", "link-expired")
		}
		p.Link = ""
		change(p)
		return nil
	}, "")
}
