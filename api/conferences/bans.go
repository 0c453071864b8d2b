package conferences

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
)

type banResource struct{ control Control }

func registerBans(s *rest.Server) {
	h := banResource{control: NewControl(s)}
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/conferences/{conference}/bans/{participant}", ID: "unban-participant",
		Tag: "Participants", Summary: "Let a banned participant join again",
		Access: auth.Manager, Errors: []int{http.StatusNotFound, http.StatusConflict}, Asks: true}, h.unban)
}

func (h banResource) unban(ctx context.Context, in *struct {
	InConference
	InParticipant
}) (*rest.Empty, error) {
	return h.control.Execute(ctx, in.InConference.ID(), conference.Command{Verb: conference.Unban, To: in.InParticipant.ID()})
}

// checkGuestRestrictions returns an error while some node would ignore them. It does not name the node, which is not for customers.
func (h Control) checkGuestRestrictions() error {
	if h.cluster.Supports(membership.GuestRestrictions) != nil {
		return conference.ErrOldNode
	}
	return nil
}

func banViews(r *roster.Roster) (list []v1.Ban) {
	for _, b := range r.Bans() {
		list = append(list, v1.Ban{ParticipantID: string(b.Participant), Caller: b.Caller, At: b.ChangedAt, Unrecognizable: b.Unrecognizable})
	}
	return list
}
