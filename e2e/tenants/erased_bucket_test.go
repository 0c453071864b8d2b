package tenants

import (
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/seaweedfs"
)

// Each erasure deletes all objects of its subject's recordings, and no others. The last one meets an outage and a crash.
func TestErasureInABucket(t *testing.T) {
	testenv.Long(t)
	b := startWithBucket(t)
	f, leaving, person := b.firm(), b.firm(), b.outsider()
	ann, bob := f.user(), f.user()
	ofNumber := []string{recordCall(f, person, bob), recordRoom(f, person, bob)}
	ofUser := []string{recordCall(f, b.outsider(), ann), recordRoom(f, ann, bob)}
	ofCustomer := []string{recordCall(leaving, b.outsider(), leaving.user())}
	kept := []string{recordCall(f, b.outsider(), bob)}
	b.holdsOnly(ofNumber, ofUser, ofCustomer, kept)

	b.erase("--customer", f.id, "--dry-run")
	b.erase("--number", person.name)
	b.holdsOnly(ofUser, ofCustomer, kept)
	b.erase("--user", ann.name)
	b.holdsOnly(ofCustomer, kept)

	b.down.Store(true)
	recordRoom(leaving, b.outsider(), leaving.user())
	if len(b.onDisk()) == 0 {
		t.Fatal("no recording waits for its upload")
	}
	b.erase("--customer", leaving.id)
	b.await("the deletion fails", func() bool { return strings.Contains(b.node.Log(), "in the bucket with the database failed") })
	b.holdsOnly(ofCustomer, kept)
	b.node.Kill9()
	b.down.Store(false)
	b.must(b.node.StartAgain())
	b.holdsOnly(kept)
}

// bucketWorld has a node whose bucket the test can take down.
type bucketWorld struct {
	*world
	store *seaweedfs.Server
	down  atomic.Bool
}

func startWithBucket(t *testing.T) *bucketWorld {
	b := &bucketWorld{store: seaweedfs.Start(t)}
	target, err := url.Parse(b.store.URL)
	if err != nil {
		t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: target.Scheme, Host: target.Host})
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if b.down.Load() {
			panic(http.ErrAbortHandler) // closes the connection
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(front.Close)
	flags := []string{"--recording-bucket", front.URL + target.Path, "--recording-bucket-key-file", b.store.KeyFile}
	b.world = installWith(t, flags, "a1").world
	return b
}

func (b *bucketWorld) erase(subject ...string) {
	b.Log(subject, b.command(append([]string{"personal-data", "erase", "--yes"}, subject...)...))
}

// onDisk lists the metadata of the segments at the node.
func (b *bucketWorld) onDisk() []string {
	files, err := fs.Glob(os.DirFS(b.node.DataDir()), "recordings/*/*/segment.json")
	b.must(err)
	return files
}

// holdsOnly waits until the bucket has these recordings and no other object, and the node has none.
func (b *bucketWorld) holdsOnly(recordings ...[]string) {
	b.Helper()
	want := slices.Sorted(slices.Values(slices.Concat(recordings...)))
	var keys []string
	defer func() { b.Log("in the bucket:", keys) }()
	b.await("the bucket has only "+strings.Join(want, ", "), func() bool {
		var err error
		keys, err = b.store.Keys(b.ctx)
		b.must(err)
		var complete []string
		for _, key := range keys {
			id, _, _ := strings.Cut(key, "/")
			if !slices.Contains(want, id) {
				return false
			}
			if strings.HasSuffix(key, "/segment.json") {
				complete = append(complete, id)
			}
		}
		return slices.Equal(complete, want) && len(b.onDisk()) == 0
	})
}

func recordCall(f *firm, from, to *party) (id string) {
	return newRecording(f, func() {
		near, far := from.calls(f.numberOf(to.name), to)
		f.send(f.token, "POST /calls/"+f.liveCall(inbound).ID+"/record", `{"on":true}`)
		f.must(far.AwaitTone(f.ctx, outsideTone, time.Second))
		f.hangUp(near)
		f.ended(far)
	})
}

func recordRoom(f *firm, speaker, listener *party) (id string) {
	return newRecording(f, func() {
		room, number := f.room()
		f.command("rooms", "edit", room, "--record", "always", "--record-tracks", "--name", "Room"+unique())
		one, two := speaker.dial(number), listener.dial(number)
		f.must(two.AwaitTone(f.ctx, speaker.line.Account().Tone, time.Second))
		f.hangUp(one)
		f.hangUp(two)
	})
}

// newRecording returns the recording that some calls make.
func newRecording(f *firm, calls func()) (id string) {
	before := list[made](f.world, f.token, "/recordings")
	calls()
	f.records()
	f.await("the recording is listed", func() bool {
		for _, r := range list[made](f.world, f.token, "/recordings") {
			if !slices.Contains(before, r) {
				id = r.ID
			}
		}
		return id != ""
	})
	return id
}
