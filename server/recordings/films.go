package recordings

import (
	"path/filepath"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/callflow/peers"
	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/conference/recording/film"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// openFilms wires the readers of finished recordings.
func (s *System) openFilms(r recording.Config) (err error) {
	films, ffmpeg, db := film.Service{Self: r.Place}, s.config.FFmpeg, s.config.Storage.Store
	var others *peers.Client
	if cluster := s.config.Cluster; cluster != nil {
		others = cluster.Foci()
		films.Peers = peers.Films{Client: others}
		if !cluster.Copying().Stores() {
			ffmpeg = ""
		}
	}
	s.Files = peers.NewCopies(peers.NewRecordings(r.Place, s.Archive, others), s.Library)
	films.Maker, err = film.NewMaker(film.Config{Dir: filepath.Join(r.Dir, recording.FilmsDir, r.Place.Node), FFmpeg: ffmpeg,
		Spare: s.Recorder.Spare, Store: db, Files: s.Files, Clock: r.Clock, Logger: r.Logger})
	s.Services = backend.RecordingServices{Copies: s.Library, Films: films, Links: sqlstore.NewRecordingLinks(db, store.MaxRecordingLinks)}
	return err
}
