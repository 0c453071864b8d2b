package s3

import (
	"context"
	"fmt"
	"io"
	"net/http"

	"golang.org/x/time/rate"
)

// object reads an object of known size. A Seek costs no request, and the next Read begins a ranged download.
type object struct {
	size, at int64
	from     func(offset int64) (io.ReadCloser, error)
	body     io.ReadCloser // nil: no download is under way
}

func (o *object) Read(p []byte) (n int, err error) {
	if o.at >= o.size {
		return 0, io.EOF
	}
	if o.body == nil {
		if o.body, err = o.from(o.at); err != nil {
			return 0, err
		}
	}
	n, err = o.body.Read(p)
	o.at += int64(n)
	return n, err
}

func (o *object) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += o.at
	case io.SeekEnd:
		offset += o.size
	}
	if offset < 0 {
		return 0, fmt.Errorf("seek to %d: negative offset", offset)
	}
	if offset == o.at {
		return offset, nil
	}
	o.at = offset
	return offset, o.Close()
}

func (o *object) Close() error {
	body := o.body
	o.body = nil
	if body == nil {
		return nil
	}
	return body.Close()
}

// throttled limits the rate of request bodies. The client buffers each part, so a limit on the file would let parts out in bursts.
type throttled struct {
	http.RoundTripper
	limit *rate.Limiter
}

func (t throttled) RoundTrip(r *http.Request) (*http.Response, error) {
	if t.limit != nil && r.Body != nil && r.Body != http.NoBody {
		r = r.Clone(r.Context())
		r.Body = throttledBody{r.Body, r.Context(), t.limit}
	}
	return t.RoundTripper.RoundTrip(r)
}

type throttledBody struct {
	io.ReadCloser
	ctx   context.Context
	limit *rate.Limiter
}

func (b throttledBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p[:min(len(p), b.limit.Burst())])
	if err := b.limit.WaitN(b.ctx, n); err != nil {
		return 0, err
	}
	return n, err
}
