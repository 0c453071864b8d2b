package server

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// Proxy sits between clients and a database. It can cut their connections and inject faults: see [Fault].
type Proxy struct {
	listener   net.Listener
	server     atomic.Pointer[pgconn.Config]
	model      atomic.Pointer[Cockroach]
	dsn        string
	pumps      sync.WaitGroup
	roundTrips atomic.Int64

	mu      sync.Mutex
	links   map[*link]bool
	refuses bool
	faults  []*Fault
	flow    chan struct{} // closed while bytes pass
}

// Forward starts a proxy from a listener to the database of a URL. Close ends it. With sslmode=verify-full, its clients get a host name
// mismatch.
func Forward(l net.Listener, dsn string) (*Proxy, error) {
	config, err := pgconn.ParseConfig(dsn)
	if err != nil {
		return nil, fmt.Errorf("read the address of the database: %w", err)
	}
	u, err := url.Parse(dsn)
	if err != nil || u.Scheme == "" {
		return nil, errors.New("the address of the database is no URL: write postgresql://USER@HOST:PORT/DATABASE")
	}
	p := &Proxy{listener: l, links: map[*link]bool{}, flow: make(chan struct{})}
	p.server.Store(config)
	close(p.flow)
	query := u.Query()
	query.Del("host")
	query.Del("port")
	// A client must notice a cut as soon as it does in production.
	query.Del("connect_timeout")
	if network, _ := pgconn.NetworkAddress(config.Host, config.Port); network == "unix" { // which has no TLS
		query.Set("sslmode", "disable")
	}
	u.Host, u.RawQuery = l.Addr().String(), query.Encode()
	p.dsn = u.String()
	p.pumps.Go(p.accept)
	return p, nil
}

// Close breaks all connections, closes the listener, and waits until nothing runs.
func (p *Proxy) Close() error {
	err := p.listener.Close()
	p.Cut()
	p.pumps.Wait()
	return err
}

// DSN returns the database's URL through the proxy.
func (p *Proxy) DSN() string { return p.dsn }

// Redirect sends new connections to another server, as a host name or a load balancer does after a failover. Open ones stay.
func (p *Proxy) Redirect(to *Server) error {
	config, err := pgconn.ParseConfig(to.DSN())
	if err != nil {
		return fmt.Errorf("read the address of the database: %w", err)
	}
	p.server.Store(config)
	return nil
}

// Hosts is one URL with the hosts of several proxies, which clients try in order.
func Hosts(first *Proxy, others ...*Proxy) string {
	host := first.listener.Addr().String()
	hosts := host
	for _, p := range others {
		hosts += "," + p.listener.Addr().String()
	}
	return strings.Replace(first.dsn, host, hosts, 1)
}

// RoundTrips counts the requests for whose answer a client has had to wait. It does not see those within TLS.
func (p *Proxy) RoundTrips() int { return int(p.roundTrips.Load()) }

// Cut breaks all connections, and refuses new ones until Heal.
func (p *Proxy) Cut() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.refuses = true
	p.resume()
	for l := range p.links {
		l.close()
	}
}

// Stall silently blocks all traffic until Heal or Cut, like a network that drops every packet.
func (p *Proxy) Stall() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.resume()
	p.flow = make(chan struct{})
}

// Heal lets all traffic through again. Stalled connections resume.
func (p *Proxy) Heal() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.refuses = false
	p.resume()
}

// resume ends a stall. The lock is held.
func (p *Proxy) resume() {
	select {
	case <-p.flow:
	default:
		close(p.flow)
	}
}

// flowing waits while bytes are stalled.
func (p *Proxy) flowing() {
	p.mu.Lock()
	flow := p.flow
	p.mu.Unlock()
	<-flow
}

func (p *Proxy) accept() {
	for {
		client, err := p.listener.Accept()
		if err != nil {
			return
		}
		// The server forks for each connection. On a busy machine, those of a long cut would keep it from answering afterwards.
		if p.refusing(client) {
			client.Close()
			continue
		}
		config := p.server.Load()
		network, address := pgconn.NetworkAddress(config.Host, config.Port)
		server, err := net.Dial(network, address)
		if err != nil {
			client.Close()
			continue
		}
		p.add(newLink(client, server, p.model.Load()))
	}
}

func (p *Proxy) refusing(client net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.refuses || p.worst(addressOf(client)).Refuse
}

// add lets bytes through a new connection, unless it is refused by now.
func (p *Proxy) add(l *link) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.refuses || p.worst(l.from).Refuse {
		l.close()
		return
	}
	p.links[l] = true
	p.pumps.Go(func() {
		defer p.end(l)
		q := clientMessages{l, bufio.NewReaderSize(l.client, 64<<10), bufio.NewWriter(l.server)}
		_ = q.pass(p) // either side has gone
	})
	p.pumps.Go(func() {
		defer p.end(l)
		p.answer(l)
	})
}

// link is one connection.
type link struct {
	client, server net.Conn
	model          *Cockroach  // nil: none
	from           netip.Addr  // the client's
	asked          atomic.Bool // and not answered yet
	deaf           atomic.Bool // drop the next answer
	once           sync.Once
	closed         chan struct{}
}

func newLink(client, server net.Conn, model *Cockroach) *link {
	return &link{client: client, server: server, model: model, from: addressOf(client), closed: make(chan struct{})}
}

func addressOf(client net.Conn) netip.Addr {
	if a, ok := client.RemoteAddr().(*net.TCPAddr); ok {
		return a.AddrPort().Addr().Unmap()
	}
	return netip.Addr{}
}

func (l *link) close() {
	l.once.Do(func() {
		close(l.closed)
		l.client.Close()
		l.server.Close()
	})
}

func (p *Proxy) end(l *link) {
	l.close()
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.links, l)
}

// answer forwards the server's answers until either side closes.
func (p *Proxy) answer(l *link) {
	buf := make([]byte, 64<<10)
	answers := io.Reader(l.server)
	if l.model != nil {
		answers = &modelAnswers{in: bufio.NewReader(l.server)}
	}
	for {
		n, err := answers.Read(buf)
		if err != nil || l.deaf.Load() {
			return
		}
		if slow := p.faultFor(l.from).Slow; l.asked.Swap(false) && slow > 0 {
			select {
			case <-time.After(slow):
			case <-l.closed:
				return
			}
		}
		p.flowing()
		if _, err := l.client.Write(buf[:n]); err != nil {
			return
		}
	}
}
