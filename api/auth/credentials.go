package auth

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// signedIn returns the person whose session the caller uses.
func (s *Service) signedIn(ctx context.Context) (store.Person, error) {
	caller := CallerOf(ctx)
	if caller.Session == "" {
		return store.Person{}, problem.New(http.StatusConflict,
			"this operation needs a portal session; you are authenticated as %s", caller.Name)
	}
	return s.cfg.Store.Person(ctx, store.Scope{}, caller.Person)
}

// reauthenticate returns the signed-in person if the password is right. Changes to credentials require it, because the browser
// may have been left unattended.
func (s *Service) reauthenticate(ctx context.Context, password string) (store.Person, error) {
	p, err := s.signedIn(ctx)
	if err != nil {
		return p, err
	}
	right, err := s.comparePassword(ctx, p, password)
	if err == nil && !s.cfg.Guard.Judge(lockoutKey(ctx, p), right).Accepted {
		err = refusal.Mark(problem.New(http.StatusForbidden, "the current password is wrong"), "password", "wrong-password")
	}
	return p, err
}

// hashNewPassword applies the password policy and returns the hash.
func hashNewPassword(text string, p store.Person) (string, error) {
	if err := CheckPassword(text, p.Email, p.Name); err != nil {
		return "", refusal.From(problem.New(http.StatusUnprocessableEntity, "%s", err), "password", err)
	}
	return HashPassword(text)
}

// ChangePassword changes the password of the signed-in person, and ends that person's other sessions.
func (s *Service) ChangePassword(ctx context.Context, in v1.ChangePassword) error {
	p, err := s.reauthenticate(ctx, in.Old)
	if err != nil {
		return refusal.At(err, "old")
	}
	hash, err := hashNewPassword(in.New, p)
	if err != nil {
		return refusal.At(err, "new")
	}
	_, err = s.cfg.Store.EditPerson(ctx, store.Scope{}, p.ID, func(p *store.Person) error {
		p.Password, p.Link = hash, ""
		return nil
	}, CallerOf(ctx).Session)
	return err
}

// NewAuthenticator returns a TOTP secret for the signed-in person. It is not stored before SetAuthenticator.
func (s *Service) NewAuthenticator(ctx context.Context) (v1.AuthenticatorSecret, error) {
	p, err := s.signedIn(ctx)
	if err != nil {
		return v1.AuthenticatorSecret{}, err
	}
	secret, err := newTOTPSecret(p.Email)
	return v1.AuthenticatorSecret{Secret: secret.Text, URL: secret.URL, QR: secret.QR}, err
}

// SetAuthenticator enables TOTP for the signed-in person and returns new recovery codes. An empty secret disables it.
func (s *Service) SetAuthenticator(ctx context.Context, in v1.SetAuthenticator) (recoveryCodes []string, err error) {
	p, err := s.reauthenticate(ctx, in.Password)
	if err != nil {
		return nil, err
	}
	var lastCode int64
	var hashes []string
	if in.Secret != "" {
		var ok bool
		if lastCode, ok = checkTOTP(in.Secret, in.Code, 0, s.now()); !ok {
			return nil, refusal.Mark(problem.New(http.StatusUnprocessableEntity,
				"the code does not match this secret; enter the current code, and check your phone's clock"), "code", "wrong-code")
		}
		recoveryCodes, hashes = newRecoveryCodes()
	}
	_, err = s.cfg.Store.EditPerson(ctx, store.Scope{}, p.ID, func(p *store.Person) error {
		p.Authenticator, p.LastCode, p.RecoveryCodes = in.Secret, lastCode, hashes
		return nil
	}, "")
	return recoveryCodes, err
}
