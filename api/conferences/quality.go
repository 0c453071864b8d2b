package conferences

import (
	"context"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/store"
)

// viewWithMedia fetches the media quality of all participants at once, and returns a function that builds the view of one.
func (h participantResource) viewWithMedia(ctx context.Context, list []store.Participant) func(store.Participant) v1.Participant {
	var media map[store.ParticipantID]mediastats.Quality
	if h.media != nil {
		media = h.media.Qualities(ctx, list)
	}
	return func(p store.Participant) v1.Participant {
		p.Caller = auth.CallerOf(ctx).Scope.ShownNumber(p.Caller, p.Concealed)
		view := participantView(p)
		if q, known := media[p.ID]; known {
			view.Media = mediaView(q)
		}
		return view
	}
}

func mediaView(q mediastats.Quality) *v1.ParticipantMedia {
	return &v1.ParticipantMedia{Codec: q.Codec, Way: q.Media, RoundTripMs: q.RoundTripMs, Inbound: directionView(q.Inbound),
		Outbound: directionView(q.Outbound), Video: (*v1.MediaVideo)(q.Video)}
}

// directionView returns nil if there is no data.
func directionView(d mediastats.Direction) *v1.MediaDirection {
	if d == (mediastats.Direction{}) {
		return nil
	}
	view := &v1.MediaDirection{RatedSeconds: d.Rated, Loss: d.Loss, JitterMs: d.JitterMs, DelayMs: d.DelayMs, MOS: d.MOS,
		MeanLoss: d.MeanLoss, MeanMOS: d.MeanMOS, WorstMOS: d.WorstMOS}
	if r := d.Reported; r != (mediastats.Claims{}) {
		view.Reported = &v1.ReportedMedia{MOS: r.MOS, ListeningMOS: r.ListeningMOS, R: r.R, Lost: r.Lost, Discarded: r.Discarded,
			EndSystemDelayMs: r.EndSystemDelay, SignalDbm0: r.SignalLevel, NoiseDbm0: r.NoiseLevel}
	}
	return view
}
