package sqlstore

import (
	"bytes"
	"io"
	"net"
	"net/url"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// cutter is a PostgreSQL proxy that breaks the connection on demand: at the next COMMIT or, if at is set, the next message with that text.
type cutter struct {
	listener net.Listener
	socket   string
	wg       sync.WaitGroup
	cut      atomic.Int32 // a cutting
	at       atomic.Pointer[string]
	delay    time.Duration // of each message, each way
	commits  atomic.Int32
	begins   atomic.Int32
	trips    atomic.Int32 // how often the store has sent something after an answer
}

type cutting = int32

const (
	never  cutting = iota
	before         // COMMIT does not reach the server
	after          // COMMIT succeeds, and its answer does not reach the store
)

// newCutter returns a proxy, and the DSN that leads through it.
func newCutter(t testing.TB, dsn string) (*cutter, string) {
	t.Helper()
	u, err := url.Parse(dsn)
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	c := &cutter{listener: l, socket: filepath.Join(u.Query().Get("host"), ".s.PGSQL.5432")}
	c.wg.Go(c.accept)
	t.Cleanup(func() {
		l.Close()
		c.wg.Wait()
	})
	u.Host, u.RawQuery = l.Addr().String(), "sslmode=disable"
	return c, u.String()
}

func (c *cutter) accept() {
	for {
		client, err := c.listener.Accept()
		if err != nil {
			return
		}
		server, err := net.Dial("unix", c.socket)
		if err != nil {
			client.Close()
			continue
		}
		link := &link{cutter: c, client: client, server: server}
		c.wg.Go(link.up)
		c.wg.Go(link.down)
	}
}

type link struct {
	*cutter
	client, server net.Conn
	answered       atomic.Bool
	deaf           atomic.Bool // the next answer is swallowed, and the link cut
}

func (l *link) close() {
	l.client.Close()
	l.server.Close()
}

func (l *link) up() {
	defer l.close()
	buf := make([]byte, 64<<10)
	for {
		n, err := l.client.Read(buf)
		if err != nil {
			return
		}
		commit, at := bytes.Contains(buf[:n], []byte("commit\x00")) || bytes.Contains(buf[:n], []byte(transactionMark)), l.at.Load()
		if l.answered.Swap(false) {
			l.trips.Add(1)
		}
		if commit {
			l.commits.Add(1)
		}
		if bytes.Contains(bytes.ToLower(buf[:n]), []byte("begin isolation")) {
			l.begins.Add(1)
		}
		if commit && at == nil || at != nil && bytes.Contains(buf[:n], []byte(*at)) {
			switch l.cut.Swap(never) {
			case before:
				return
			case after:
				l.deaf.Store(true)
			}
		}
		time.Sleep(l.delay)
		if _, err := l.server.Write(buf[:n]); err != nil {
			return
		}
	}
}

func (l *link) down() {
	defer l.close()
	buf := make([]byte, 64<<10)
	for {
		n, err := l.server.Read(buf)
		if err != nil || l.deaf.Load() {
			return
		}
		l.answered.Store(true)
		time.Sleep(l.delay)
		if _, err := io.Copy(l.client, bytes.NewReader(buf[:n])); err != nil {
			return
		}
	}
}
