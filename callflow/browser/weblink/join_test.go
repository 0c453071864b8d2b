package weblink

import (
	"encoding/base64"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

func keys(secrets ...string) Keys {
	return func() (list [][]byte) {
		for _, s := range secrets {
			list = append(list, []byte(s))
		}
		return list
	}
}

func TestLinks(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	room := store.Room{ID: "weekly", GuestCode: "111111", HostCode: "222222"}
	link := Join{Name: "Zoë", Until: now.Add(time.Hour)}
	path, err := keys("old").Sign(room, link)
	page, token, _ := strings.Cut(path, "#")
	if err != nil || page != "/join/weekly" {
		t.Fatal(path, err)
	}
	parts := strings.Split(token, ".")
	encode := base64.RawURLEncoding.EncodeToString
	asHost := encode([]byte(`{"exp":1900000000,"host":true}`))
	for name, c := range map[string]struct {
		keys  Keys
		room  store.Room
		token string
		at    time.Time
		want  error
	}{
		"as it was made":         {keys("old"), room, token, now, nil},
		"while keys are changed": {keys("new", "old"), room, token, now, nil},
		"with a new host code":   {keys("old"), store.Room{ID: "weekly", GuestCode: "111111"}, token, now, nil},
		"too late":               {keys("old"), room, token, link.Until, ErrExpired},
		"after keys are changed": {keys("new"), room, token, now, ErrInvalid},
		"with a new guest code":  {keys("old"), store.Room{ID: "weekly", GuestCode: "333333"}, token, now, ErrInvalid},
		"in another room":        {keys("old"), store.Room{ID: "board", GuestCode: "111111"}, token, now, ErrInvalid},
		"made a host's":          {keys("old"), room, parts[0] + "." + asHost + "." + parts[2], now, ErrInvalid},
		"without a signature":    {keys("old"), room, encode([]byte(`{"alg":"none"}`)) + "." + asHost + ".", now, ErrInvalid},
	} {
		if got, err := c.keys.Verify(c.room, c.token, c.at); !errors.Is(err, c.want) || err == nil && got != link {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
}
