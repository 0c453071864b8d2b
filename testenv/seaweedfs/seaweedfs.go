package seaweedfs

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/process"
)

const (
	bucket    = "recordings"
	accessKey = "conclave"
	startTime = 2 * time.Minute
)

// Server is a SeaweedFS with one empty bucket. It ends with the test.
type Server struct {
	URL     string // of the bucket
	KeyFile string // holds ACCESS-KEY-ID:SECRET
	Secret  string
	Process *process.Process

	client *minio.Client
}

// Start starts one. Debian has no package of SeaweedFS, so without the program weed in PATH the test is skipped, also in CI.
func Start(t testing.TB) *Server {
	t.Helper()
	program, err := exec.LookPath("weed")
	if err != nil {
		t.Skip("not run against an S3 store: put weed, the program of SeaweedFS, into PATH")
	}
	dir, port := t.TempDir(), loopback.Ports(t, 8)
	s := &Server{URL: "http://" + loopback.Address(port) + "/" + bucket, KeyFile: filepath.Join(dir, "key"), Secret: rand.Text()}
	identities := fmt.Sprintf(`{"identities": [{"name": "test", "credentials": [{"accessKey": %q, "secretKey": %q}], "actions": ["Admin"]}]}`,
		accessKey, s.Secret)
	for name, text := range map[string]string{"key": accessKey + ":" + s.Secret + "\n", "s3.json": identities} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	args := []string{"server", "-dir=.", "-ip=127.0.0.1", "-master.telemetry=false", "-master.volumeSizeLimitMB=64", "-volume.max=32",
		"-volume.minFreeSpace=64MiB", "-volume.preStopSeconds=0", "-filer.localSocket=filer.sock",
		"-s3", "-s3.config=s3.json", "-s3.localSocket=s3.sock", "-s3.port.iceberg=0"}
	for i, part := range []string{"s3", "master", "volume", "filer"} {
		args = append(args, fmt.Sprintf("-%s.port=%d", part, port+2*i), fmt.Sprintf("-%s.port.grpc=%d", part, port+2*i+1))
		t.Cleanup(func() { _ = os.Remove(fmt.Sprintf("/tmp/seaweedfs-%s-grpc-%d.sock", part, port+2*i+1)) }) // no flag moves it
	}
	s.Process = process.Start(t, process.Command{Name: "seaweedfs", Path: program, Args: args, Dir: dir})
	t.Cleanup(s.Process.Kill)
	s.client, err = minio.New(loopback.Address(port), &minio.Options{Creds: credentials.NewStaticV4(accessKey, s.Secret, ""), MaxRetries: 1})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), startTime)
	defer cancel()
	upload := func() error {
		_, err := s.client.PutObject(ctx, bucket, "ready", strings.NewReader("ready"), 5, minio.PutObjectOptions{})
		return err
	}
	for _, step := range []func() error{
		func() error { return s.client.MakeBucket(ctx, bucket, minio.MakeBucketOptions{}) },
		upload, // the volume server joins last
		upload, // a new server can stall its second upload for 20 s
		func() error { return s.client.RemoveObject(ctx, bucket, "ready", minio.RemoveObjectOptions{}) },
	} {
		if err := s.Process.Poll(ctx, step); err != nil {
			t.Fatal("starting SeaweedFS: ", err)
		}
	}
	return s
}

// Keys lists the objects in the bucket.
func (s *Server) Keys(ctx context.Context) (keys []string, err error) {
	for object := range s.client.ListObjectsIter(ctx, bucket, minio.ListObjectsOptions{Recursive: true}) {
		if object.Err != nil {
			return nil, object.Err
		}
		keys = append(keys, object.Key)
	}
	return keys, ctx.Err()
}
