package envelope

import (
	"bytes"
	"errors"
	"fmt"
	"testing"
)

const state = `{"code":"1234567"}`

func fixed(secrets ...string) func() [][]byte {
	return func() (list [][]byte) {
		for _, s := range secrets {
			list = append(list, []byte(s))
		}
		return list
	}
}

func TestOnlyTheSameKeyAndLabelOpen(t *testing.T) {
	sealed := New(fixed("one")).Seal("call", []byte(state))
	if bytes.Contains(sealed, []byte("1234567")) || len(sealed) != len(state)+Overhead {
		t.Errorf("sealed: %q", sealed)
	}
	other := New(fixed("two", "one"))
	if got, err := other.Open("call", sealed); err != nil || string(got) != state {
		t.Errorf("at another node: %q, %v", got, err)
	}
	if _, err := other.Open("another call", sealed); err == nil {
		t.Error("opened under another label")
	}
	if _, err := New(fixed("two")).Open("call", sealed); !errors.Is(err, ErrUnknownKey) {
		t.Errorf("without the key: %v", err)
	}
	for n := 1; n < len(sealed); n++ {
		if _, err := other.Open("call", sealed[:n]); err == nil {
			t.Errorf("opened the first %d bytes", n)
		}
	}
}

func TestRetiredKeysStayReadable(t *testing.T) {
	secret := "first"
	s := New(func() [][]byte { return [][]byte{[]byte(secret)} })
	sealed := s.Seal("call", []byte(state))
	if !s.Current()(sealed) {
		t.Error("fresh data is not current")
	}
	for rotations := 1; rotations <= maxKeys; rotations++ {
		secret = fmt.Sprint("secret ", rotations)
		if _, err := s.Open("call", sealed); (err == nil) != (rotations < maxKeys) || s.Current()(sealed) {
			t.Errorf("after %d rotations: %v, current: %v", rotations, err, s.Current()(sealed))
		}
	}
	if got := s.Secrets(); len(got) != maxKeys || string(got[0]) != secret {
		t.Errorf("secrets: %q", got)
	}
}

func TestUnencryptedDataOfEarlyReleases(t *testing.T) {
	s := New(fixed("one"))
	for _, plain := range []string{state, `[{"type":"call"}]`, "\x1f\x8b\x08"} {
		if got, err := s.Open("call", []byte(plain)); err != nil || string(got) != plain || s.Current()(got) {
			t.Errorf("%q is read as %q, %v", plain, got, err)
		}
	}
}
