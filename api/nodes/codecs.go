package nodes

import (
	"context"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/codec"
)

type codecResource struct {
	codecs []v1.Codec
}

func registerCodecs(s *rest.Server) {
	h := codecResource{codecs: s.Codecs}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/codecs", ID: "list-codecs", Tag: "Cluster",
		Summary: "List the codecs",
		Doc: "The codecs of the node that serves the request, in order of preference, with the reason if one is unavailable. " +
			"The node tests them at startup.", Access: auth.Reader}, h.listCodecs)
}

func (h codecResource) listCodecs(context.Context, *rest.Empty) (*rest.Reply[[]v1.Codec], error) {
	return &rest.Reply[[]v1.Codec]{Body: h.codecs}, nil
}

// Codecs lists a registry's codecs.
func Codecs(r *codec.Registry) []v1.Codec {
	list := []v1.Codec{}
	for _, s := range r.Status() {
		c := v1.Codec{Name: s.Name, ClockRate: s.ClockRate, SampleRate: s.SampleRate, PayloadType: s.PayloadType,
			FrameMillis: int(s.Frame() / time.Millisecond), Backend: s.Backend, Available: s.Available, Encodes: s.Encode == nil,
			Decodes: s.Decode == nil}
		if s.Reason != nil {
			c.Reason = s.Reason.Error()
		}
		list = append(list, c)
	}
	return list
}
