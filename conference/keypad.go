package conference

import (
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// keyPause is how long after one digit of a key like "*6" the next must come.
const keyPause = 3 * time.Second

// keypad turns the digits that a participant presses into actions. It is pure.
type keypad struct {
	keys    map[string]store.Action
	entered string
	last    time.Time
}

// press takes a digit. known is false for a key that means nothing here, once it
// is complete; a lone digit that begins no key means nothing silently, because
// callers press the pound key after a code that was accepted without it.
func (k *keypad) press(now time.Time, digit byte) (action store.Action, known bool) {
	if k.entered != "" && now.Sub(k.last) > keyPause {
		k.entered = ""
	}
	k.last = now
	k.entered += string(digit)
	if a, ok := k.keys[k.entered]; ok {
		k.entered = ""
		return a, true
	}
	if k.begins(k.entered) {
		return store.ActionUnassigned, true
	}
	unknown := len(k.entered) > 1
	k.entered = ""
	return store.ActionUnassigned, !unknown
}

// acceptKey accepts an unmute request in a room that has no key for muting oneself.
const acceptKey = "1"

// unmuteKey is the key that accepts an unmute request.
func (k *keypad) unmuteKey() string {
	if own := keysOf(k.keys, store.ActionMuteSelf); len(own) > 0 {
		return own[0]
	}
	return acceptKey
}

// accepts reports whether a digit by itself accepts an unmute request.
func (k *keypad) accepts(now time.Time, digit byte) bool {
	return string(digit) == k.unmuteKey() && k.idle(now)
}

// idle reports whether the next digit begins a key.
func (k *keypad) idle(now time.Time) bool { return k.entered == "" || now.Sub(k.last) > keyPause }

// Press is a DTMF digit, with the time at which it was pressed.
type Press struct {
	Digit byte
	At    time.Time
}

// Unheard returns the DTMF digits to replay after a failover: those of pressed that the room's conference has not acted on,
// given that it received nothing from the time deaf on. A key such as "*6" of which it received only the first digit is returned
// whole.
func Unheard(room Spec, pressed []Press, deaf, now time.Time) string {
	var unheard, key string
	pad := keypad{keys: keysOfRoom(room)}
	for _, p := range pressed {
		if pad.entered != "" && p.At.Sub(pad.last) > keyPause {
			key = ""
		}
		key += string(p.Digit)
		pad.press(p.At, p.Digit)
		if pad.entered != "" {
			continue
		}
		if !p.At.Before(deaf) {
			unheard += key
		}
		key = ""
	}
	if now.Sub(pad.last) > keyPause {
		key = ""
	}
	return unheard + key
}

func (k *keypad) begins(prefix string) bool {
	for key := range k.keys {
		if strings.HasPrefix(key, prefix) {
			return true
		}
	}
	return false
}
