package conference

import (
	"cmp"
	"slices"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/media/video/selection"
	"github.com/conclave-voice/conclave/media/video/sfu"
	"github.com/conclave-voice/conclave/store"
)

// SetVideo connects the caller's video to the conference, if that has video. nil disconnects it.
func (c *Caller) SetVideo(p *sfu.Peer) {
	b := c.branch
	b.mu.Lock()
	defer b.mu.Unlock()
	if c.video == p {
		return
	}
	c.video = p
	if p != nil {
		b.openVideo()
	}
	b.settleVideo()
}

// openVideo is called when video is first needed, so that other conferences do not pay for it. The lock is held.
func (b *Branch) openVideo() {
	router := b.host.config.Video
	if b.video != nil || router == nil || b.uses == 0 || !b.policy.Video && !b.last().partiesHaveVideo() {
		return
	}
	b.video = router.NewRoom(sfu.RoomConfig{
		Customer: string(b.room.CustomerID), MaxSources: cmp.Or(b.room.MaxVideoSenders, store.DefaultVideoSenders), Voices: b.voices,
	})
	if b.segment != nil {
		b.video.SetRecorder(videoRecorder{b.segment.Video()})
	}
}

// partiesHaveVideo reports whether both parties of a bridge negotiate video, which may have begun as a voice call.
func (v *view) partiesHaveVideo() bool {
	both := v.parties.Get()
	return both[0].Leg.Video != "" && both[1].Leg.Video != ""
}

func (b *Branch) closeVideo() {
	if b.video != nil {
		b.video.Close()
		b.video = nil
	}
}

// settleVideo tells the video room who may see and be seen. Like audio, it uses the latest roster that has a participant. The lock
// is held.
func (b *Branch) settleVideo() {
	if !b.policy.Video {
		b.openVideo()
	}
	if b.video == nil {
		return
	}
	var members []sfu.Member
	known := map[store.ParticipantID]bool{}
	for _, v := range slices.Backward(b.views) {
		for _, m := range v.roster.Members() {
			if known[m.ID] || m.Program {
				continue
			}
			known[m.ID] = true
			member := sfu.Member{ID: string(m.ID), Node: b.otherNode(cmp.Or(m.Node, v.focus))}
			mode := b.mode(m.ID)
			member.Broadcasts = mode.Broadcasts
			member.NoScreen = v.roster.SharingRestricted() && !m.Moderates()
			if mode.Hears {
				member.Visible, member.Sees = v.roster.Sight(m.ID)
			}
			if !fault.Planted(fault.GroupSeen) {
				member.Group = int64(mode.Group)
			}
			if c := b.callers[m.ID]; c != nil {
				member.Node, member.Peer = "", c.video
				if c.held || b.outdated(c) {
					member.Visible, member.Sees = false, false
				}
			}
			member.Visible = member.Visible || fault.Planted(fault.HiddenSeen)
			member.Sees = member.Sees || fault.Planted(fault.HiddenSees)
			members = append(members, member)
		}
	}
	recorder := ""
	if b.last().roster.Recording().On() {
		recorder = b.otherNode(b.last().focus)
	}
	b.video.SetMembers(members, recorder)
}

// otherNode returns the name by which links know a node, or "" for this one.
func (b *Branch) otherNode(at store.Place) string {
	if at == b.host.config.Place || at == (store.Place{}) {
		return ""
	}
	return linkName(at)
}

// voices returns the participants who are speaking to everybody in their room.
func (b *Branch) voices() (voices []selection.Voice) {
	for _, talk := range b.mixer.Talking() {
		if s, found := b.speaker(talk); found && b.hasFloor(s.Participant) {
			voices = append(voices, selection.Voice{Participant: string(s.Participant), Level: s.Level})
		}
	}
	return voices
}

func (b *Branch) hasFloor(id store.ParticipantID) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	mode := b.mode(id)
	return mode.Whisper.To == "" && mode.Interprets == ""
}
