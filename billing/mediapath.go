package billing

import "context"

// NoteMedia ends a stay's wait for media. The store learns of it at once, in case the node crashes.
func (s *Stay) NoteMedia(ctx context.Context) {
	s.Participant.AwaitsMedia = false
	if s.unpaid {
		return
	}
	if err := s.service.store.TakeStay(ctx, reserving(s.Participant, s.Reserved()), s.Reserved()); err != nil {
		s.service.logger.Warn("failed to record that a stay has media", "participant", s.Participant.ID, "error", err)
	}
}
