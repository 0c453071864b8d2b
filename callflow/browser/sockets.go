package browser

import (
	"sync"
	"sync/atomic"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Sockets finds the pages of call links during a failover. Such a page does not register, but repeats a request in its dialog after it
// has reconnected. The zero value is ready, and any goroutine may use it.
type Sockets struct {
	pages sync.Map // of dialogID to *visitorPage
}

type dialogID struct{ callID, localTag, remoteTag string }

// Restore must follow the restorers that give a call another way to its endpoint.
func (s *Sockets) Restore(c *call.Call, cp *call.Checkpoint) error {
	d, flow := cp.Dialog, signaling.Flow{Network: cp.Dialog.Network}
	if !flow.WebSocket() || c.Failover.Phone != nil || c.Failover.Recovery != nil {
		return nil
	}
	id, p := dialogID{d.CallID, d.LocalTag, d.RemoteTag}, attachVisitor(c)
	p.encrypted, p.forget = flow.Encrypted(), func() { s.pages.CompareAndDelete(id, p) }
	s.pages.Store(id, p)
	return nil
}

// Note takes a request that has arrived at a node of this site without its dialog.
func (s *Sockets) Note(r signaling.StrayRequest) {
	found, _ := s.pages.Load(dialogID{r.CallID, r.LocalTag, r.RemoteTag})
	if p, is := found.(*visitorPage); is && r.Socket.WebSocket() && (r.Encrypted || !p.encrypted) {
		p.socket.Store(&call.PhoneFlow{Flow: r.Socket, Node: store.Place{Site: p.call.Node.Place.Site, Node: r.Node}})
	}
}

// visitorPage is the call.Part and the call.Phone of a call from the page of a call link.
type visitorPage struct {
	call.NopPart
	call      *call.Call
	encrypted bool
	forget    func()
	socket    atomic.Pointer[call.PhoneFlow] // a new one, which the call does not use yet
}

func attachVisitor(c *call.Call) *visitorPage {
	p := &visitorPage{call: c, forget: func() {}}
	c.Attach(p)
	c.Failover.Phone = p
	return p
}

func (p *visitorPage) Handle(e call.Event) bool {
	if _, is := e.(call.Closed); is {
		p.forget()
	}
	return false
}

func (p *visitorPage) Flow(except store.Place) (call.PhoneFlow, bool) {
	if socket := p.socket.Load(); socket != nil && socket.Node != except {
		return *socket, true
	}
	return call.PhoneFlow{}, false
}

func (p *visitorPage) Use(signaling.Flow) { p.socket.Store(nil) }
func (p *visitorPage) Reconnects() bool   { return true }

func (p *visitorPage) Disconnect() bool {
	p.call.Leg.Dialog().Disconnect()
	return true
}
