package browser

import (
	"cmp"
	"time"

	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
)

// minNotice is how long before the end a page warns of it, also in a room with a shorter spoken warning or none.
const minNotice = 5 * time.Minute

// scheduledEnd is the part of self about the end of a scheduled conference.
type scheduledEnd struct {
	EndsAt        time.Time `json:"endsAt,omitzero"`
	NoticeSeconds int       `json:"noticeSeconds,omitempty"`
	RunsOver      bool      `json:"runsOver,omitempty"`
}

func scheduledEndOf(m *member.Member, st roster.ParticipantState) scheduledEnd {
	if st.Timetable.End == 0 {
		return scheduledEnd{}
	}
	warning := cmp.Or(st.Schedule, &m.Room().Schedule).Warning
	return scheduledEnd{st.Timetable.EndsAt(), int(max(warning, minNotice) / time.Second), st.Timetable.RunsOver && st.Open}
}

// extend is page.execute for an extension. The page names the new end, so repeated and simultaneous requests extend the conference once.
func (p *page) extend(r request) error {
	switch {
	case r.Until.IsZero():
		return errInvalid
	case !p.service.config.Focus.KeepsTimetables():
		return conference.ErrOldNode
	}
	return p.submit(r, conference.Command{Verb: conference.Extend, Until: r.Until.UTC()})
}
