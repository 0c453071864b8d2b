package peers

import (
	"context"
	"io"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/internal/fanout"
	"github.com/conclave-voice/conclave/store"
)

const (
	methodChatFile = "chat.read-file"
	// searchTimeout bounds the search for a node that has a file.
	searchTimeout = 5 * time.Second
)

// ChatFiles implements chatfiles.Peers.
type ChatFiles struct {
	client *Client
	server *rpc.Server
}

// NewChatFiles uses the connections of replication.
func NewChatFiles(r Replication, server *rpc.Server) *ChatFiles {
	return &ChatFiles{NewClient(r.Topology.View.Self().Cluster, r.Bulk, r.Topology), server}
}

// Serve registers the method that Open calls. A node that knows a file's random id has read the chat, and needs no other proof.
func (f *ChatFiles) Serve(open func(id string) (io.ReadSeekCloser, error)) {
	rpc.Handle(f.server, methodChatFile, func(_ context.Context, _ certs.Identity, r fileRequest) (filePart, error) {
		file, err := open(r.ChatFile)
		if err != nil {
			return filePart{}, err
		}
		return readPart(file, r)
	})
}

// Open asks all other nodes at once. The first that has the file serves it, while ctx lasts.
func (f *ChatFiles) Open(ctx context.Context, id string) (_ io.Reader, found bool) {
	searching, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	return fanout.First(searching, f.client.Others(), func(searching context.Context, node store.Place) (io.Reader, bool) {
		file := &remoteFile{ctx: ctx, client: f.client, node: node, method: methodChatFile, request: fileRequest{ChatFile: id}}
		return file, file.stat(searching) == nil
	})
}
