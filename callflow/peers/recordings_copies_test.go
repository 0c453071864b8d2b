package peers

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/conference/recording/copies"
	"github.com/conclave-voice/conclave/store"
)

// shelf is a Library with one file, or one error.
type shelf struct {
	file string
	err  error
}

func (s shelf) Open(context.Context, copies.Ref, store.RecordingFormat, store.ParticipantID) (io.ReadSeekCloser, error) {
	if s.err != nil {
		return nil, s.err
	}
	return os.Open(s.file)
}

type liveNodes struct {
	Directory
	list []store.Place
}

func (l liveNodes) Others() []store.Place { return l.list }

func TestDownloadsFindACopy(t *testing.T) {
	bundle, codes, dir := authority(t), Codes(), t.TempDir()
	codes["not-found"] = store.ErrNotFound
	file := filepath.Join(dir, "copy")
	must(t, os.WriteFile(file, []byte("audio"), 0o600))
	empty, err := recording.NewArchive(recording.Config{Dir: dir}, nil, 0)
	must(t, err)
	defer empty.Close()
	addresses := map[string]string{} // the node "dead" has none
	for name, library := range map[string]Library{"empty": shelf{err: store.ErrNotFound}, "holder": shelf{file: file}} {
		server := rpc.NewServer(codes, hclog.NewNullLogger())
		ServeRecordings(server, empty, users{})
		ServeCopies(server, library, users{})
		address, stop := serve(t, server, bundle(name))
		defer stop()
		addresses[name] = address
	}
	client := rpc.NewClient(bundle("asks"), func(n certs.Identity) (string, bool) { return addresses[n.Node], n.Node != "dead" },
		codes, &net.Dialer{})
	defer client.Close()
	open := func(token, writer string, here error, others ...string) (io.ReadSeekCloser, error) {
		var nodes liveNodes
		for _, name := range others {
			nodes.list = append(nodes.list, store.Place{Site: "a", Node: name})
		}
		writers := NewRecordings(store.Place{Site: "a", Node: "asks"}, empty, NewClient("test", client, nodes))
		segment := store.RecordingSegment{Place: store.Place{Site: "a", Node: writer}, Path: "c/r-001"}
		return NewCopies(writers, shelf{err: here}).Open(rpc.WithToken(t.Context(), token), segment, store.FormatWAV, "")
	}
	bucketDown := errors.New("the bucket is down")
	for _, c := range []struct {
		writer string
		here   error
		others []string
		want   error
	}{
		{"dead", store.ErrNotFound, []string{"empty", "holder"}, nil},
		{"asks", bucketDown, []string{"empty", "holder"}, nil},
		{"dead", store.ErrNotFound, []string{"empty"}, rpc.ErrUnreachable},
		{"empty", bucketDown, []string{"empty"}, rpc.ErrUnreachable},
		{"empty", store.ErrNotFound, []string{"empty"}, store.ErrNotFound},
	} {
		f, err := open("user", c.writer, c.here, c.others...)
		if !errors.Is(err, c.want) {
			t.Errorf("%+v: %v", c, err)
		} else if err == nil {
			if got, err := io.ReadAll(f); err != nil || string(got) != "audio" {
				t.Errorf("%+v: %q, %v", c, got, err)
			}
		}
	}
	if _, err := open("stranger", "empty", store.ErrNotFound, "holder"); err == nil || !strings.Contains(err.Error(), errRefused.Error()) {
		t.Errorf("a user who may not hear it: %v", err)
	}
}
