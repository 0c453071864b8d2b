package server

import (
	"context"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/store"
)

// forwardMedia is the default of a setting that earlier releases had. Configurations may still have it.
const forwardMedia = "auto"

// openVoices has this node mix its callers also if their conference is at another one. An edge leaves that to the others,
// but for early media and the calls that applications control.
func (n *Node) openVoices() error {
	if n.config.ForwardMedia != forwardMedia {
		n.logger.Warn("the setting forward-media is obsolete: each node mixes its own callers; remove it from the configuration")
	}
	if n.cluster == nil {
		return nil
	}
	conn, err := n.ports.OpenLinks()
	if err != nil {
		return fmt.Errorf("--rtp: open the port for media links to other nodes: %w", err)
	}
	place := func(node string) store.Place {
		site, name, _ := strings.Cut(node, "/")
		return store.Place{Site: site, Node: name}
	}
	n.voices = link.NewHub(link.Config{Conn: conn, Address: conn.Addr(),
		Greet: func(ctx context.Context, node string, ours link.Terms) (link.Terms, error) {
			return n.cluster.Foci().Greet(ctx, place(node), ours)
		},
		Ask:  func(ctx context.Context, node, of string) error { return n.cluster.Foci().PassOn(ctx, place(node), of) },
		Near: func(node string) bool { return strings.HasPrefix(node, n.run.Site+"/") },
		Now:  n.media.Now, Logger: n.logger.Named("voices")})
	return nil
}

// voiceMetrics are about what nodes hear of one another's callers.
func (n *Node) voiceMetrics(_, counter metric) {
	if n.voices == nil {
		return
	}
	counter("voices_sent_total", "Media link datagrams sent to other nodes.", func() float64 { return float64(n.voices.Stats().Sent) })
	counter("voices_taken_total", "Media link datagrams accepted from other nodes.",
		func() float64 { return float64(n.voices.Stats().Taken) })
	counter("voices_strange_total", "Datagrams at the media link port from unknown senders, which were dropped.",
		func() float64 { return float64(n.voices.Stats().Strangers) })
}
