package notifier

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/textproto"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// message is a SIP message with the first line, which is "" if there is none.
type message struct {
	line string
	textproto.MIMEHeader
	body string
	size int // of a datagram
}

func readMessage(r *bufio.Reader) (m message, err error) {
	text := textproto.NewReader(r)
	if m.line, err = text.ReadLine(); err != nil {
		return m, err
	}
	if m.MIMEHeader, err = text.ReadMIMEHeader(); err != nil {
		return m, err
	}
	body := make([]byte, m.number("Content-Length"))
	_, err = io.ReadFull(r, body)
	m.body = string(body)
	return m, err
}

func (m message) number(header string) int { return firstNumber(m.Get(header)) }
func (m message) status() int              { return firstNumber(strings.TrimPrefix(m.line, "SIP/2.0 ")) }

func firstNumber(text string) int {
	word, _, _ := strings.Cut(text, " ")
	n, _ := strconv.Atoi(word)
	return n
}

// testPhone refuses a NOTIFY with an old CSeq, as RFC 3261 demands.
type testPhone struct {
	*site
	user string

	lock    sync.Mutex
	conn    net.Conn // a *net.UDPConn is not connected
	node    *node
	keys    map[string]*key // by Call-ID
	answers int             // replaces the status of its responses; -1 is silence
}

// key is one subscription of a phone.
type key struct {
	phone          *testPhone
	callID, target string
	to             string

	// Guarded by the phone's lock.
	cseq      int
	response  message
	notified  []message // with a 200, without retransmissions
	attempted []int     // all CSeqs
}

func (s *site) phone(user, network string, at *node) *testPhone {
	p := &testPhone{site: s, user: user, keys: map[string]*key{}}
	p.connect(network, at)
	return p
}

// connect gives the phone a new port, and closes the old one.
func (p *testPhone) connect(network string, at *node) {
	var conn net.Conn
	var err error
	if network == "udp" {
		conn, err = net.ListenUDP(network, &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	} else {
		conn, err = net.Dial(network, at.address(network).String())
	}
	p.must(err)
	p.set(func() {
		if p.conn != nil {
			p.conn.Close()
		}
		p.conn, p.node = conn, at
	})
	var reading sync.WaitGroup
	reading.Go(func() { p.read(conn) })
	p.Cleanup(func() {
		conn.Close()
		reading.Wait()
	})
}

func (p *testPhone) set(f func()) {
	p.lock.Lock()
	defer p.lock.Unlock()
	f()
}

func (p *testPhone) read(conn net.Conn) {
	udp, isUDP := conn.(*net.UDPConn)
	stream, datagram := bufio.NewReader(conn), make([]byte, 4096)
	for {
		var n int
		var from netip.AddrPort
		if isUDP {
			n, from, _ = udp.ReadFromUDPAddrPort(datagram)
			stream.Reset(bytes.NewReader(datagram[:max(n, 0)]))
		}
		m, err := readMessage(stream)
		if err != nil {
			return
		}
		m.size = n
		p.set(func() { p.receive(m, from) })
	}
}

func (p *testPhone) receive(m message, from netip.AddrPort) {
	k, status, cseq := p.keys[m.Get("Call-ID")], cmp.Or(p.answers, 200), m.number("CSeq")
	switch {
	case k == nil:
		status = 481
	case m.status() != 0:
		if cseq == k.cseq {
			k.response = m
		}
		return
	case len(k.notified) > 0 && m.Get("Via") == k.last().Get("Via"):
	case len(k.notified) > 0 && cseq <= k.last().number("CSeq"):
		status = 500
	case status == 200:
		k.notified = append(k.notified, m)
	}
	if k != nil && !slices.Contains(k.attempted, cseq) {
		k.attempted = append(k.attempted, cseq)
	}
	if status > 0 {
		lines := []string{fmt.Sprintf("SIP/2.0 %d Status", status)}
		for _, name := range []string{"Via", "From", "To", "Call-ID", "CSeq"} {
			lines = append(lines, name+": "+m.Get(name))
		}
		p.send(from, lines)
	}
}

func (p *testPhone) send(to netip.AddrPort, lines []string) {
	text := []byte(strings.Join(lines, "\r\n") + "\r\nContent-Length: 0\r\n\r\n")
	if udp, is := p.conn.(*net.UDPConn); is {
		_, _ = udp.WriteToUDPAddrPort(text, to)
	} else {
		_, _ = p.conn.Write(text)
	}
}

func (p *testPhone) network() string { return p.conn.LocalAddr().Network() }
func (p *testPhone) contact() string { return fmt.Sprintf("sip:%s@%s", p.user, p.conn.LocalAddr()) }

// register tells all nodes of the phone's current flow.
func (p *testPhone) register(instance string) {
	user, _ := p.SIPUser(p.Context(), "", p.user)
	p.clock.Advance(sweepInterval)
	now := p.clock.Now()
	b := registrar.Binding{
		User: p.user, Proof: registrar.ProofOf(user), URI: p.contact(), Instance: instance, Node: p.node.node.Place, Changed: now,
		Until: now.AddDate(0, 0, 1),
		Flow: signaling.Flow{
			Network: strings.ToUpper(p.network()), Local: p.node.address(p.network()), Remote: netip.MustParseAddrPort(p.conn.LocalAddr().String()),
		},
	}
	for _, n := range p.nodes {
		if n.node.Place.Site == b.Node.Site {
			n.config.Registrar.Bindings.Learn([]registrar.Binding{b}, now)
		}
	}
}

func (p *testPhone) key(target string) *key {
	k := &key{phone: p, callID: rand.Text(), target: target, to: "<sip:" + target + "@test>"}
	p.set(func() { p.keys[k.callID] = k })
	return k
}

// watch subscribes, and waits for the first NOTIFY.
func (p *testPhone) watch(target string) *key {
	p.Helper()
	k := p.key(target)
	k.subscribe(200)
	k.awaits("a NOTIFY", func(message) bool { return true })
	return k
}

// subscribe sends a SUBSCRIBE, and expects a status. The headers come first, and so replace the usual ones.
func (k *key) subscribe(status int, headers ...string) (response message) {
	p := k.phone
	p.Helper()
	p.replicate()
	p.set(func() {
		k.cseq, k.response = k.cseq+1, message{}
		p.send(p.node.address("udp"), slices.Concat([]string{"SUBSCRIBE sip:" + k.target + "@test SIP/2.0"}, headers, []string{
			fmt.Sprintf("Via: SIP/2.0/%s %s;rport;branch=z9hG4bK%s", strings.ToUpper(p.network()), p.conn.LocalAddr(), rand.Text()),
			"From: <sip:" + p.user + "@test>;tag=1", "To: " + k.to, "Call-ID: " + k.callID, fmt.Sprintf("CSeq: %d SUBSCRIBE", k.cseq),
			"Contact: <" + p.contact() + ">", "Event: note", "Authorization: " + p.user,
		}))
	})
	p.eventually("a response", func() bool {
		p.set(func() { response = k.response })
		return response.line != ""
	})
	if response.status() != status {
		p.Fatalf("%s for %q, want %d", response.line, headers, status)
	}
	if status == 200 {
		k.to = response.Get("To")
	}
	return response
}

func (k *key) last() message { return k.notified[len(k.notified)-1] }

// awaits returns the last NOTIFY once it is as wanted.
func (k *key) awaits(what string, is func(message) bool) (last message) {
	k.phone.Helper()
	k.phone.eventually(what, func() bool {
		k.phone.set(func() {
			if len(k.notified) > 0 {
				last = k.last()
			}
		})
		return last.line != "" && is(last)
	})
	return last
}

// shows waits for a text, and returns its version.
func (k *key) shows(text string) int {
	k.phone.Helper()
	return firstNumber(k.awaits("the note is "+text, func(m message) bool { return strings.HasSuffix(m.body, " "+text) }).body)
}

func (k *key) ends(reason string) message {
	k.phone.Helper()
	return k.awaits("the end by "+reason, func(m message) bool { return m.Get("Subscription-State") == "terminated;reason="+reason })
}

// isServedBy waits for a NOTIFY of a node, and returns its version.
func (k *key) isServedBy(n *node, network string) int {
	k.phone.Helper()
	address := n.address(network).String()
	return firstNumber(k.awaits("a NOTIFY of "+n.name, func(m message) bool { return strings.Contains(m.Get("Contact"), address) }).body)
}

// attempts returns how many NOTIFYs have come, with or without a 200.
func (k *key) attempts() (n int) {
	k.phone.set(func() { n = len(k.attempted) })
	return n
}
