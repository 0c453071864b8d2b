package auth

import (
	"context"
	"errors"
	"net/http"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

// ErrCodeNeeded is returned by SignIn and SignInUser if the password is right, and the second factor or the PIN is missing.
var ErrCodeNeeded = errors.New("second factor required")

// SignIn checks a password and, if the person has one, the second factor. It starts a session and returns its Set-Cookie header.
func (s *Service) SignIn(ctx context.Context, in v1.SignIn) (setCookie string, err error) {
	p, err := s.findByPassword(ctx, in.Email, in.Password)
	if err != nil {
		return "", err
	}
	if err := s.checkSecondFactor(ctx, p, in.Code); err != nil {
		return "", err
	}
	return s.startSession(ctx, p)
}

// wrongPassword is also the error for an unknown address, so that nobody can find out which addresses exist.
func wrongPassword() error {
	return refusal.Mark(problem.New(http.StatusUnauthorized, "the e-mail address or the password is wrong"), "password", "wrong-sign-in")
}

func lockedOut() error {
	return refusal.Mark(problem.New(http.StatusTooManyRequests,
		"too many failed sign-in attempts from this address; try again in a few minutes"), "", "locked-out")
}

// findByPassword returns the person who has the address and the password. People of different customers may share an address.
func (s *Service) findByPassword(ctx context.Context, address, password string) (store.Person, error) {
	email, _, err := store.CleanEmail(address)
	if err != nil {
		return store.Person{}, err
	}
	people, err := s.cfg.Store.PeopleByEmail(ctx, email)
	if err != nil {
		return store.Person{}, err
	}
	if len(people) == 0 {
		people = []store.Person{{Email: email}} // takes as long to reject as a wrong password
	}
	for _, p := range people {
		if p.ID != "" {
			s.cfg.OnSignIn(ctx, p)
		}
		var right bool
		if right, err = s.comparePassword(ctx, p, password); right {
			return p, nil
		}
		if err == nil {
			s.cfg.Guard.Judge(lockoutKey(ctx, p), false)
			err = wrongPassword()
		}
	}
	return store.Person{}, err
}

// lockoutKey is the key under which failed attempts are counted. It includes the person's id, or signing in as another person
// with the same address would reset the count.
func lockoutKey(ctx context.Context, p store.Person) screening.Guesser {
	return screening.Login("people", p.Email+string(p.ID), requestOf(ctx).address, false)
}

// comparePassword reports whether a password is right, unless the client is locked out. The caller reports the attempt to the Guard.
func (s *Service) comparePassword(ctx context.Context, p store.Person, password string) (bool, error) {
	if s.cfg.Guard.Locked(lockoutKey(ctx, p)) {
		return false, lockedOut()
	}
	return s.passwords.Verify(ctx, p.Password, password)
}

// checkSecondFactor completes the attempt of a person whose password is right, and reports it to the Guard.
func (s *Service) checkSecondFactor(ctx context.Context, p store.Person, code string) (err error) {
	right, rejection := true, wrongPassword()
	if p.Authenticator != "" {
		if code == "" {
			return ErrCodeNeeded // without resetting the count of failed attempts
		}
		if right, err = s.consumeCode(ctx, p, code); err != nil {
			return err
		}
		rejection = refusal.Mark(problem.New(http.StatusUnauthorized, "the code is wrong, or has been used"), "code", "wrong-code")
	}
	if !s.cfg.Guard.Judge(lockoutKey(ctx, p), right).Accepted {
		return rejection
	}
	return nil
}

// consumeCode reports whether a TOTP or recovery code is valid, and prevents its reuse.
func (s *Service) consumeCode(ctx context.Context, p store.Person, code string) (right bool, err error) {
	_, err = s.cfg.Store.EditPerson(ctx, store.Scope{}, p.ID, func(p *store.Person) error {
		p.LastCode, right = checkTOTP(p.Authenticator, code, p.LastCode, s.now())
		if !right {
			p.RecoveryCodes, right = useRecoveryCode(code, p.RecoveryCodes)
		}
		return nil
	}, "")
	return right, err
}
