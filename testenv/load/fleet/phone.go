package fleet

import (
	"cmp"
	"crypto/md5"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/pion/stun/v4"
	"golang.org/x/sys/unix"
)

const (
	t1, t2     = 500 * time.Millisecond, 4 * time.Second // RFC 3261 section 17.1.2.2
	retryPause = 30 * time.Second                        // after a failure without Retry-After
	natTimeout = 30 * time.Second
)

type phone struct {
	fleet                    *Fleet
	user                     string
	socket                   *net.UDPConn
	local, public, registrar netip.AddrPort
	outbound                 bool // RFC 5626

	mu         sync.Mutex
	off        bool
	timer      *time.Timer
	lastSent   time.Time
	cseq       int
	waiting    bool   // for the response to cseq
	challenged bool   // that request has credentials
	registered func() // is called at the next 200; may be nil
	echo       *net.UDPConn
}

func (p *phone) switchOff() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.off = true
	p.stopTimer()
	p.stopEcho()
}

func (p *phone) receive(message string, from netip.AddrPort) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.off:
	case p.local != p.public && (from != p.registrar || time.Since(p.lastSent) > natTimeout):
		p.fleet.Blocked.Add(1)
	case strings.HasPrefix(message, "SIP/2.0 "):
		p.onResponse(message)
	case stun.IsMessage([]byte(message)):
		p.fleet.KeepAlives.Add(1)
	default:
		p.onRequest(message, from)
	}
}

// The following methods need the lock.

func (p *phone) send(message []byte, to netip.AddrPort) {
	p.lastSent = time.Now()
	_, _, _ = p.socket.WriteMsgUDPAddrPort(message, unix.PktInfo4(&unix.Inet4Pktinfo{Spec_dst: p.public.Addr().As4()}), to) // as if lost
}

// after replaces the phone's timer.
func (p *phone) after(d time.Duration, do func()) {
	p.stopTimer()
	var timer *time.Timer
	timer = time.AfterFunc(d, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.timer == timer {
			do()
		}
	})
	p.timer = timer
}

func (p *phone) stopTimer() {
	if p.timer != nil {
		p.timer.Stop()
		p.timer = nil
	}
}

// register begins without credentials, so each registration takes two requests.
func (p *phone) register() { p.request("") }

func (p *phone) request(authorization string) {
	p.cseq++
	p.waiting, p.challenged = true, authorization != ""
	outbound := ""
	if p.outbound {
		outbound = `;reg-id=1;+sip.instance="<urn:example:` + p.user + ">\"\r\nSupported: outbound"
	}
	const format = "REGISTER sip:%[1]s SIP/2.0\r\nVia: SIP/2.0/UDP %[2]s;branch=z9hG4bK%[3]s.%[4]d;rport\r\nMax-Forwards: 70\r\n" +
		"From: <sip:%[3]s@%[1]s>;tag=%[3]s\r\nTo: <sip:%[3]s@%[1]s>\r\nCall-ID: %[3]s@%[2]s\r\nCSeq: %[4]d REGISTER\r\n" +
		"Contact: <sip:%[3]s@%[2]s>%[5]s\r\n%[6]sExpires: 3600\r\nUser-Agent: conclave-load\r\nContent-Length: 0\r\n\r\n"
	p.transmit(fmt.Appendf(nil, format, p.registrar.String(), p.local.String(), p.user, p.cseq, outbound, authorization), t1, 64*t1)
}

func (p *phone) transmit(request []byte, wait, left time.Duration) {
	p.send(request, p.registrar)
	p.after(min(wait, left), func() {
		if left <= wait {
			p.fail(retryPause)
			return
		}
		p.fleet.Retransmissions.Add(1)
		p.transmit(request, min(2*wait, t2), left-wait)
	})
}

func (p *phone) fail(pause time.Duration) {
	p.waiting = false
	p.fleet.Failures.Add(1)
	p.after(pause, p.register)
}

func (p *phone) onResponse(response string) {
	seconds := func(start string) time.Duration {
		n, _ := strconv.Atoi(between(response, start, ";,\r")) // 0 if it is missing
		return time.Duration(n) * time.Second
	}
	granted := seconds(p.local.String() + ">;expires=")
	switch status := between(response, " ", " "); {
	case !p.waiting || between(response, "\nCSeq: ", " ") != strconv.Itoa(p.cseq):
	case status == "401" && (!p.challenged || strings.Contains(response, "stale=true")):
		p.request(p.authorization(between(response, `realm="`, `"`), between(response, `nonce="`, `"`)))
	case status == "200" && granted > 0:
		p.fleet.Registrations.Add(1)
		if p.registered != nil {
			p.registered()
		}
		p.waiting, p.registered = false, nil
		p.idle(shortlyBefore(granted), seconds("\nFlow-Timer: "))
	default:
		p.fail(cmp.Or(seconds("\nRetry-After: "), retryPause))
	}
}

func shortlyBefore(d time.Duration) time.Duration { return d*7/10 + rand.N(d/5+1) }

// idle sends keep-alives, if the registrar has asked for them, until it is time to refresh.
func (p *phone) idle(refresh, flowTimer time.Duration) {
	if flowTimer == 0 || refresh <= flowTimer {
		p.after(refresh, p.register)
		return
	}
	pause := shortlyBefore(flowTimer)
	p.after(pause, func() {
		p.send(stun.MustBuild(stun.TransactionID, stun.BindingRequest).Raw, p.registrar)
		p.idle(refresh-pause, flowTimer)
	})
}

// authorization returns the header line (RFC 7616 section 3.4.1).
func (p *phone) authorization(realm, nonce string) string {
	hash := func(parts ...string) string {
		sum := md5.Sum([]byte(strings.Join(parts, ":")))
		return hex.EncodeToString(sum[:])
	}
	uri := "sip:" + p.registrar.String()
	response := hash(hash(p.user, realm, Password), nonce, "00000001", p.user, "auth", hash("REGISTER", uri))
	return `Authorization: Digest username="` + p.user + `", realm="` + realm + `", nonce="` + nonce + `", uri="` + uri +
		`", response="` + response + `", algorithm=MD5, cnonce="` + p.user + "\", qop=auth, nc=00000001\r\n"
}
