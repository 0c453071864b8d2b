package api

import (
	"context"
	"errors"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/jambonz/control"
)

func (h *liveCalls) registerStreams(s *server) {
	register(s, endpoint{method: http.MethodPost, path: "/conferences/{conference}/streams", id: "stream-conference", tag: "Conferences",
		summary: "Start an audio stream between a conference and an application",
		doc: "The application hears the conference over a WebSocket and may speak. It is a participant that can be muted and ejected. " +
			"Callers hear the same announcement as for a recording. Each URL joins only once.",
		access: auth.Manager, status: http.StatusCreated, asks: true, errors: commandErrors}, h.streamConference)
	register(s, endpoint{method: http.MethodDelete, path: "/conferences/{conference}/streams", id: "stop-conference-streams",
		tag: "Conferences", summary: "Stop a conference's audio streams", access: auth.Manager, asks: true, errors: commandErrors},
		func(ctx context.Context, in *InConference) (*empty, error) {
			_, err := h.attend(ctx, *in, control.Command{Verb: control.Attend})
			return &empty{}, err
		})
}

func (h *liveCalls) streamCommand(v control.Verb, want v1.Stream) (control.Command, error) {
	k, err := verbCommand(v, "listen",
		map[string]any{"url": want.URL, "format": want.Format, "mixType": want.Mix, "sampleRate": want.SampleRate, "name": want.Name,
			"disableBidirectionalAudio": want.OneWay, "metadata": want.Metadata, "passDtmf": true})
	return k, errors.Join(err, h.checkURL(want.URL))
}

func (h *liveCalls) streamConference(ctx context.Context, in *struct {
	InConference
	Body v1.Stream
}) (*reply[v1.Commanded], error) {
	k, err := h.streamCommand(control.Attend, in.Body)
	if err != nil {
		return nil, err
	}
	return h.attend(ctx, in.InConference, k)
}

func (h *liveCalls) attend(ctx context.Context, in InConference, k control.Command) (*reply[v1.Commanded], error) {
	k.Conference = in.id()
	return commandedView(h.switchboard.Board().Do(ctx, asCaller(ctx, Keyed{}, k)))
}
