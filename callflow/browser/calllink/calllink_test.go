package calllink

import (
	"encoding/base64"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/browser/joinlink"
	"github.com/conclave-voice/conclave/store"
)

func keys(secrets ...string) joinlink.Keys {
	return func() (all [][]byte) {
		for _, s := range secrets {
			all = append(all, []byte(s))
		}
		return all
	}
}

func TestVerify(t *testing.T) {
	now := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	link := Link{Customer: "acme", Version: 2, To: "bob", User: true, Target: "1", Name: "Sales", Until: now.Add(time.Hour)}
	path, err := Sign(keys("old"), link)
	if err != nil {
		t.Fatal(err)
	}
	token := strings.TrimPrefix(path, pathPrefix)
	if got, err := Verify(keys("new", "old"), token, now); err != nil || got != link {
		t.Errorf("during a rotation of keys: %+v, %v", got, err)
	}

	parts := strings.Split(token, ".")
	payload, _ := base64.RawURLEncoding.DecodeString(parts[1])
	parts[1] = base64.RawURLEncoding.EncodeToString([]byte(strings.Replace(string(payload), "bob", "cat", 1)))
	roomPath, _ := keys("old").Sign(store.Room{}, joinlink.Link{Until: link.Until})
	_, roomToken, _ := strings.Cut(roomPath, "#")
	for name, c := range map[string]struct {
		secret, token string
		at            time.Time
		want          error
	}{
		"expired":        {"old", token, link.Until, joinlink.ErrExpired},
		"another key":    {"new", token, now, joinlink.ErrInvalid},
		"another target": {"old", strings.Join(parts, "."), now, joinlink.ErrInvalid},
		"cut off":        {"old", token[:len(token)-4], now, joinlink.ErrInvalid},
		"a room's link":  {"old", roomToken, now, joinlink.ErrInvalid},
	} {
		if _, err := Verify(keys(c.secret), c.token, c.at); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}
