package peers

import (
	"context"
	"io"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference/recording/film"
	"github.com/conclave-voice/conclave/store"
)

const (
	methodFilmStatus = "film.status"
	methodFilmFile   = "film.file"
)

// ServeFilms lets users of other nodes request and read this node's films.
func ServeFilms(s *rpc.Server, maker *film.Maker, users Users) {
	rpc.Handle(s, methodFilmStatus, func(ctx context.Context, _ certs.Identity, r film.Request) (film.Status, error) {
		if r.Start { // all nodes are asked for the status, which would cost each of them database queries
			if err := users.MayHear(ctx, r.Recording, r.Folder); err != nil {
				return film.Status{}, err
			}
		}
		return maker.Answer(ctx, r), nil
	})
	serveFiles(s, methodFilmFile, users, func(_ context.Context, r fileRequest) (io.ReadSeekCloser, error) {
		return maker.Open(film.Key{Recording: r.Recording, Version: r.Version})
	})
}

// Films implements film.Peers.
type Films struct{ *Client }

// Answer returns the status of a film at a node.
func (f Films) Answer(ctx context.Context, node store.Place, r film.Request) (film.Status, error) {
	if r.Start {
		return rpc.CallAsUser[film.Request, film.Status](ctx, f.rpc, f.identity(node), methodFilmStatus, r)
	}
	return rpc.Ask[film.Request, film.Status](ctx, f.rpc, f.identity(node), methodFilmStatus, r)
}

// Open opens a node's film, which is read in parts until ctx is done.
func (f Films) Open(ctx context.Context, node store.Place, r film.Request) (io.ReadSeekCloser, error) {
	file := &remoteFile{ctx: ctx, client: f.Client, node: node, method: methodFilmFile,
		request: fileRequest{Recording: r.Recording, Version: r.Version, Folder: r.Folder}}
	return file, file.stat(ctx)
}
