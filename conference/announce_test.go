package conference

import (
	"testing"

	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// takes removes a prompt from the guest's queue, and reports whether it was there. A port without a codec never begins its prompts.
func (g guest) takes(id prompt.ID) bool { return g.port.Withdraw(g.seat.voice.say(id)[0]) }

func TestNobodyIsToldThatItIsFirstOnceItHasCompany(t *testing.T) {
	if alone := newHall(t, nil).join(store.RoleSpeaker); !alone.takes(prompt.FirstIn) {
		t.Error("a caller who is alone is not told so")
	}
	h := newHall(t, func(_ *Config, r *Spec) { r.Prompts.Welcome = string(prompt.Welcome) })
	first, second := h.join(store.RoleSpeaker), h.join(store.RoleSpeaker)
	if first.takes(prompt.FirstIn) || second.takes(prompt.FirstIn) {
		t.Error("one of two callers is told that it is the first")
	}
	if !first.takes(prompt.Welcome) {
		t.Error("the greeting is lost")
	}
}

func TestAGreetingDoesNotDrownTheRecordingAnnouncement(t *testing.T) {
	h, _ := recordingHall(t, func(_ *recording.Config, r *Spec) { r.Recording.Mode = store.RecordAlways })
	if first := h.join(store.RoleSpeaker); !first.takes(prompt.IsRecorded) || first.takes(prompt.IsRecorded) {
		t.Error("the first caller of a recorded room is not told once, after its greeting")
	}
	h, _ = recordingHall(t, nil)
	greeted, host := h.join(store.RoleListenOnly), h.join(store.RoleModerator)
	host.press("**")
	if !greeted.takes(prompt.IsRecorded) {
		t.Error("a caller who is still being greeted is not told afterwards")
	}
	if host.takes(prompt.IsRecorded) {
		t.Error("a caller who has heard the announcement is told again")
	}
}
