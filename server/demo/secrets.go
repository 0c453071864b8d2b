package demo

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/durable"
)

// Secrets are the demo's password and access codes. At first they are those of the manual.
type Secrets struct {
	Store          store.Store
	Realm, DataDir string
}

// passwordFile keeps the random password for later banners, because the store has only its hashes.
func (s Secrets) passwordFile() string { return filepath.Join(s.DataDir, "demo-password.json") }

// Randomize replaces those that are still the manual's. Without the demo account it does nothing.
func (s Secrets) Randomize(ctx context.Context) error {
	account, err := s.Store.AccountByName(ctx, store.Scope{}, Account)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	if err == nil {
		err = errors.Join(s.randomizePasswords(ctx), s.randomizeCodes(ctx, account.ID))
	}
	if err != nil {
		return fmt.Errorf("replace the demo's well-known password and codes: %w", err)
	}
	return nil
}

func (s Secrets) randomizePasswords(ctx context.Context) error {
	users, err := s.usersWith(ctx, Password)
	if err != nil || users == nil {
		return err
	}
	password, _ := durable.ReadJSON[string](s.passwordFile()) // a damaged file is replaced
	if password == "" {
		password = strings.ToLower(rand.Text()[:16])
		if err := durable.WriteJSON(s.passwordFile(), password); err != nil {
			return err
		}
	}
	for _, u := range users {
		u.HA1MD5, u.HA1SHA256 = screening.HA1(u.Username, s.Realm, password)
		if err := s.Store.PutSIPUser(ctx, u); err != nil {
			return err
		}
	}
	return nil
}

// usersWith returns the demo users who have a password.
func (s Secrets) usersWith(ctx context.Context, password string) (users []store.SIPUser, err error) {
	for _, seeded := range Users() {
		u, err := s.Store.SIPUser(ctx, s.Realm, seeded.Username)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}
		if hash, _ := screening.HA1(seeded.Username, s.Realm, password); u.HA1MD5 == hash {
			users = append(users, u)
		}
	}
	return users, nil
}

func (s Secrets) randomizeCodes(ctx context.Context, account store.AccountID) error {
	for _, seeded := range demoRooms() {
		for _, code := range []string{seeded.HostCode, seeded.GuestCode} {
			if err := s.randomizeCode(ctx, account, code); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s Secrets) randomizeCode(ctx context.Context, account store.AccountID, code string) error {
	match, err := s.Store.RoomByCode(ctx, Number, code)
	room := match.Room
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil
	case err != nil || room.AccountID != account:
		return err
	case room.HostCode == code:
		room.HostCode = "" // the store chooses one
	default:
		room.GuestCode = ""
	}
	_, err = s.Store.UpdateRoom(ctx, store.Scope{}, room)
	return err
}

// Password returns that of the demo users. It is empty if all have chosen their own.
func (s Secrets) Password(ctx context.Context) (string, error) {
	random, _ := durable.ReadJSON[string](s.passwordFile()) // without the file it is unknown
	for _, password := range []string{random, Password} {
		if users, err := s.usersWith(ctx, password); err != nil || users != nil {
			return password, err
		}
	}
	return "", nil
}

// Rooms returns the demo rooms that still exist, with their present codes.
func (s Secrets) Rooms(ctx context.Context) (rooms []store.Room, err error) {
	account, err := s.Store.AccountByName(ctx, store.Scope{}, Account)
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	oldest, err := s.Store.ListRooms(ctx, store.Scope{CustomerID: account.CustomerID}, store.Page{})
	for _, seeded := range demoRooms() {
		if i := slices.IndexFunc(oldest, func(r store.Room) bool { return r.Name == seeded.Name }); i >= 0 {
			rooms = append(rooms, oldest[i])
		}
	}
	return rooms, err
}
