package peers

import (
	"context"
	"strings"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/store"
)

const methodGreetVideo = "video.greet"

// ServeVideo registers the key exchange of video links.
func ServeVideo(s *rpc.Server, links *link.Hub) {
	rpc.Handle(s, methodGreetVideo, func(_ context.Context, peer certs.Identity, theirs link.Terms) (link.Terms, error) {
		return links.AnswerGreeting(peer.Site+"/"+peer.Node, theirs)
	})
}

// GreetVideo exchanges the parameters of a video link with a node, written SITE/NODE.
func (c *Client) GreetVideo(ctx context.Context, node string, ours link.Terms) (link.Terms, error) {
	site, name, _ := strings.Cut(node, "/")
	return rpc.Call[link.Terms, link.Terms](ctx, c.rpc, c.identity(store.Place{Site: site, Node: name}), methodGreetVideo, ours)
}
