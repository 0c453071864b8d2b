package conference

import (
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// A bridge is promoted to an ad-hoc conference when a third party is to join. Its parties leave it, and join the conference as new
// participants. To be heard throughout, they keep their branch as in a move (succession.go), and their names on the media links until all
// nodes expect the new ones.

// promoted reports whether the parties of a bridge have been sent to an ad-hoc conference.
func (v *view) promoted() bool { return v.next != nil && !PolicyOf(*v.next).TwoParty }

// Promote keeps the audio of a party of such a bridge in its mixer when its seat ends, and reports whether that is possible. Pass the
// caller as Admission.From, and detach it afterwards.
func Promote(c *Caller) bool {
	b := c.branch
	b.mu.Lock()
	defer b.mu.Unlock()
	if !c.view.promoted() || b.callers[c.id] != c {
		return false
	}
	if c.onDetach == nil { // the branch must outlast the bridge
		b.uses++
		c.onDetach = b.drop
	}
	return true
}

// vacateBranch detaches the caller of a seat that has ended, unless Promote has kept it.
func vacateBranch(c *Caller) {
	c.branch.mu.Lock()
	kept := c.onDetach != nil
	c.branch.mu.Unlock()
	if !kept {
		c.branch.detach(c)
	}
}

// promoteBranch gives a bridge's branch the rules of the conference. The lock is held.
func (b *Branch) promoteBranch(room *Spec) {
	for _, c := range b.callers {
		c.port.SetRoute(nil)
		c.video = nil
	}
	b.recordVideo(nil)
	b.settleVideo()
	b.closeVideo()
	b.forgetRecent()
	b.room, b.policy, b.playsHoldMusic, b.segment = room, PolicyOf(*room), false, nil
	b.formerIDs = formerIDs{}
	b.mixer.SetTap(nil)
	b.mixer.SetMusic(b.waitingSound())
}

// hasLostBranch reports whether a bridge's branch has been promoted, so that its recording must not touch it. The conference's lock is held.
func (c *Conference) hasLostBranch() bool {
	c.branch.mu.Lock()
	defer c.branch.mu.Unlock()
	return c.policy.TwoParty && !c.branch.policy.TwoParty
}

// talksToOne reports whether a participant is heard by the only other one. In a promoted bridge its keys then pass again.
func talksToOne(r *roster.Roster, id store.ParticipantID) bool {
	if r.Len() != 2 || r.Member(id) == nil || !r.Mode(id).Speaks {
		return false
	}
	for _, m := range r.Members() {
		if mode := r.Mode(m.ID); !mode.Hears || mode.Whisper.To != "" || audienceOf(mode) != "" {
			return false
		}
	}
	return true
}

// formerIDs has the ids in the bridge of those callers who still send under them. The branch's lock guards it.
type formerIDs map[store.ParticipantID]store.ParticipantID

// succeed puts a caller in the place of its former self, and returns that, or nil if it has none in the branch.
func (ids formerIDs) succeed(c *Caller) *Caller {
	b, former := c.branch, c.from
	if ids == nil || former == nil || former.id == c.id || b.callers[former.id] != former {
		return nil
	}
	delete(b.callers, former.id)
	ids[c.id] = former.id
	former.recordingAnnounced, former.captionsAnnounced = false, false
	former.port.SetName(string(c.id))
	b.track(former.port, c.id)
	return former
}

// expire has the callers send under their new ids once the conference has so many participants.
func (ids formerIDs) expire(b *Branch, participants int) {
	if len(ids) == 0 || b.last().roster.Len() < participants && len(b.views) > 1 {
		return
	}
	for id := range ids {
		c := b.callers[id]
		if c != nil && b.last().roster.Member(id) == nil {
			continue
		}
		delete(ids, id)
		if c != nil && c.speaker != nil {
			c.speaker.Rename(string(id))
			b.address(c)
		}
	}
}
