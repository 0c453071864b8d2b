package callcontrol

import (
	"context"
	"errors"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/conferences"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/jambonz/control"
)

func (h *liveCalls) registerStreams(s *rest.Server) {
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/conferences/{conference}/streams", ID: "stream-conference",
		Tag:     "Conferences",
		Summary: "Start an audio stream between a conference and an application",
		Doc: "The application hears the conference over a WebSocket and may speak. It is a participant that can be muted and ejected. " +
			"Callers hear the same announcement as for a recording. Each URL joins only once.",
		Access: auth.Manager, Status: http.StatusCreated, Asks: true, Errors: commandErrors}, h.streamConference)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/conferences/{conference}/streams", ID: "stop-conference-streams",
		Tag: "Conferences", Summary: "Stop a conference's audio streams", Access: auth.Manager, Asks: true, Errors: commandErrors},
		func(ctx context.Context, in *conferences.InConference) (*rest.Empty, error) {
			_, err := h.attend(ctx, *in, control.Command{Verb: control.Attend})
			return &rest.Empty{}, err
		})
}

func (h *liveCalls) streamCommand(v control.Verb, want v1.Stream) (control.Command, error) {
	k, err := verbCommand(v, "listen",
		map[string]any{"url": want.URL, "format": want.Format, "mixType": want.Mix, "sampleRate": want.SampleRate, "name": want.Name,
			"disableBidirectionalAudio": want.OneWay, "metadata": want.Metadata, "passDtmf": true})
	return k, errors.Join(err, h.checkURL(want.URL))
}

func (h *liveCalls) streamConference(ctx context.Context, in *struct {
	conferences.InConference
	Body v1.Stream
}) (*rest.Reply[v1.Commanded], error) {
	k, err := h.streamCommand(control.Attend, in.Body)
	if err != nil {
		return nil, err
	}
	return h.attend(ctx, in.InConference, k)
}

func (h *liveCalls) attend(ctx context.Context, in conferences.InConference, k control.Command) (*rest.Reply[v1.Commanded], error) {
	k.Conference = in.ID()
	return commandedView(h.switchboard.Board().Do(ctx, asCaller(ctx, Keyed{}, k)))
}
