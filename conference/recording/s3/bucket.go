package s3

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"
	"golang.org/x/time/rate"

	"github.com/conclave-voice/conclave/store"
)

// ErrFailed marks a request that the object store has refused or not answered.
var ErrFailed = errors.New("request to the recordings bucket failed")

const (
	// partSize is how much of a file an upload holds in memory.
	partSize = 8 << 20
	// openTimeout is how long a download waits for the store's first answer.
	openTimeout = 5 * time.Second
	// slowestUpload is the rate below which an upload counts as stalled, in bytes a second. Six uploads at the lowest rate limit
	// are faster.
	slowestUpload = 10 << 10
)

// Config locates the bucket.
type Config struct {
	URL     string        // http(s)://HOST[:PORT]/BUCKET[/PREFIX]
	Region  string        // empty: the object store is queried for it
	KeyFile string        // holds ACCESS-KEY-ID:SECRET
	Limit   *rate.Limiter // bytes per second of all uploads together; nil: no limit
}

// Bucket is a key prefix in a bucket. Create one with New. It is safe for concurrent use.
type Bucket struct {
	client       *minio.Client
	transport    *http.Transport
	name, prefix string
}

// New checks the configuration and reads the key. It sends no request.
func New(c Config) (*Bucket, error) {
	const form = "write https://HOST/BUCKET or https://HOST/BUCKET/PREFIX"
	u, err := url.Parse(c.URL)
	if err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Host == "" || u.User != nil || u.RawQuery+u.Fragment != "" {
		return nil, errors.New("the URL is not valid: " + form + ", and put the key into the key file") // it may contain a secret
	}
	b := &Bucket{}
	b.name, b.prefix, _ = strings.Cut(strings.Trim(u.Path, "/"), "/")
	if b.prefix != "" {
		b.prefix += "/"
	}
	if err := s3utils.CheckValidBucketName(b.name); err != nil {
		return nil, fmt.Errorf("bucket %q: %w; %s", b.name, err, form)
	}
	key, err := readKey(c.KeyFile)
	if err != nil {
		return nil, err
	}
	secure := u.Scheme == "https"
	if b.transport, err = minio.DefaultTransport(secure); err != nil {
		return nil, err
	}
	b.client, err = minio.New(u.Host, &minio.Options{Creds: key, Secure: secure, Region: c.Region, MaxRetries: 2,
		Transport: throttled{b.transport, c.Limit}})
	if err != nil {
		return nil, fmt.Errorf("host %q: %w; %s", u.Host, err, form)
	}
	return b, nil
}

func readKey(file string) (*credentials.Credentials, error) {
	if file == "" {
		return nil, errors.New("the key file is not set: name a file with ACCESS-KEY-ID:SECRET")
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read the key file: %w", err)
	}
	line := strings.TrimSpace(string(text))
	id, secret, _ := strings.Cut(line, ":")
	if id == "" || secret == "" || strings.ContainsAny(line, " \t\r\n") {
		return nil, fmt.Errorf("the key file %s is not valid: write one line, ACCESS-KEY-ID:SECRET", file)
	}
	return credentials.NewStaticV4(id, secret, ""), nil
}

// Close closes idle connections.
func (b *Bucket) Close() { b.transport.CloseIdleConnections() }

func failed(doing, key string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: %s %q: %w", ErrFailed, doing, key, err)
}

// Put uploads an object. The object store verifies the MD5 of each part.
func (b *Bucket) Put(ctx context.Context, key string, content io.Reader, size int64) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute+time.Duration(size/slowestUpload)*time.Second)
	defer cancel()
	_, err := b.client.PutObject(ctx, b.name, b.prefix+key, content, size, minio.PutObjectOptions{SendContentMd5: true, PartSize: partSize})
	return failed("upload", key, err)
}

// Open opens an object, or returns store.ErrNotFound. The reader is valid until ctx is done, and downloads only what is read.
func (b *Bucket) Open(ctx context.Context, key string) (io.ReadSeekCloser, error) {
	asking, cancel := context.WithTimeout(ctx, openTimeout)
	defer cancel()
	info, err := b.client.StatObject(asking, b.name, b.prefix+key, minio.StatObjectOptions{})
	if minio.ToErrorResponse(err).Code == minio.NoSuchKey {
		return nil, fmt.Errorf("object %q: %w", key, store.ErrNotFound)
	} else if err != nil {
		return nil, failed("open", key, err)
	}
	if info.Size > 0 { // an archived object answers HEAD, but not GET
		first, err := b.get(asking, key, 0, 0)
		if err != nil {
			return nil, err
		}
		_ = first.Close() // nothing has been read
	}
	return &object{size: info.Size, from: func(offset int64) (io.ReadCloser, error) { return b.get(ctx, key, offset, info.Size-1) }}, nil
}

func (b *Bucket) get(ctx context.Context, key string, first, last int64) (io.ReadCloser, error) {
	var o minio.GetObjectOptions
	if err := o.SetRange(first, last); err != nil {
		return nil, err
	}
	body, _, _, err := minio.Core{Client: b.client}.GetObject(ctx, b.name, b.prefix+key, o)
	return body, failed("download", key, err)
}

// List calls each for the objects whose keys have the prefix and sort after the key after. It stops at the first error.
func (b *Bucket) List(ctx context.Context, prefix, after string, each func(key string, size int64) error) error {
	o := minio.ListObjectsOptions{Prefix: b.prefix + prefix, Recursive: true}
	if after != "" {
		o.StartAfter = b.prefix + after
	}
	for info := range b.client.ListObjectsIter(ctx, b.name, o) {
		if info.Err != nil {
			return failed("list", prefix, info.Err)
		}
		if err := each(strings.TrimPrefix(info.Key, b.prefix), info.Size); err != nil {
			return err
		}
	}
	return failed("list", prefix, ctx.Err()) // the iterator ends silently with its context
}

// Delete deletes an object. A missing object is not an error.
func (b *Bucket) Delete(ctx context.Context, key string) error {
	return failed("delete", key, b.client.RemoveObject(ctx, b.name, b.prefix+key, minio.RemoveObjectOptions{}))
}

// Check uploads, lists, downloads and deletes a small object.
func (b *Bucket) Check(ctx context.Context) (err error) {
	key, content := "check-"+rand.Text(), []byte("Conclave checks this bucket.\n")
	if err := b.Put(ctx, key, bytes.NewReader(content), int64(len(content))); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.Delete(ctx, key)) }()
	listed := false
	if err := b.List(ctx, key, "", func(string, int64) error { listed = true; return nil }); err != nil {
		return err
	} else if !listed {
		return failed("list", key, errors.New("a new object is not listed"))
	}
	object, err := b.Open(ctx, key)
	if err != nil {
		return err
	}
	defer object.Close()
	got, err := io.ReadAll(object)
	if err == nil && !bytes.Equal(got, content) {
		err = failed("download", key, errors.New("the content differs from the upload"))
	}
	return err
}

// Versioned reports whether the bucket keeps deleted objects. It returns false if the object store does not tell.
func (b *Bucket) Versioned(ctx context.Context) bool {
	v, err := b.client.GetBucketVersioning(ctx, b.name)
	return err == nil && v.Enabled()
}
