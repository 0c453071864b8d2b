package weblink

import (
	"encoding/base64"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func TestVerify(t *testing.T) {
	now := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	link := Call{Customer: "acme", Version: 2, To: "bob", User: true, Target: "1", Name: "Sales", Until: now.Add(time.Hour)}
	path, err := SignCall(keys("old"), link)
	if err != nil {
		t.Fatal(err)
	}
	token := strings.TrimPrefix(path, callPathPrefix)
	if got, err := VerifyCall(keys("new", "old"), token, now); err != nil || got != link {
		t.Errorf("during a rotation of keys: %+v, %v", got, err)
	}

	parts := strings.Split(token, ".")
	payload, _ := base64.RawURLEncoding.DecodeString(parts[1])
	parts[1] = base64.RawURLEncoding.EncodeToString([]byte(strings.Replace(string(payload), "bob", "cat", 1)))
	roomPath, _ := keys("old").Sign(store.Room{}, Join{Until: link.Until})
	_, roomToken, _ := strings.Cut(roomPath, "#")
	for name, c := range map[string]struct {
		secret, token string
		at            time.Time
		want          error
	}{
		"expired":        {"old", token, link.Until, ErrExpired},
		"another key":    {"new", token, now, ErrInvalid},
		"another target": {"old", strings.Join(parts, "."), now, ErrInvalid},
		"cut off":        {"old", token[:len(token)-4], now, ErrInvalid},
		"a room's link":  {"old", roomToken, now, ErrInvalid},
	} {
		if _, err := VerifyCall(keys(c.secret), c.token, c.at); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}
