package session

import "time"

// A peer that we hear may not hear us. Its reports reveal that, by the highest sequence number received (RFC 3550 section 6.4.1).

// arrivals tracks which of our packets the peer has reported. It counts packets, not time, so that neither absent reports nor a pause in
// sending look like loss.
type arrivals struct {
	last    uint32 // the last reported sequence number
	known   uint32 // packets sent when that number last changed
	unheard uint32 // packets sent since then, as of the last report
}

// upTo records a report's highest sequence number; sent is our packet count at its arrival.
func (a *arrivals) upTo(number, sent uint32) {
	if number != a.last {
		a.last, a.known = number, sent
	}
	a.nothing(sent)
}

// nothing records a report that lacks the expected block for our stream.
func (a *arrivals) nothing(sent uint32) { a.unheard = uint32(max(0, int32(sent-a.known))) }

// reset is called when the peer or the path may have changed.
func (a *arrivals) reset(sent uint32) { a.known, a.unheard = sent, 0 }

// ReportEvery sets the mean RTCP interval, 5 s by default, for a peer that must learn quickly whether its packets arrive. Call it before
// the first Apply.
func (s *Session) ReportEvery(interval time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reports.every = interval
}

// ExpectReports sets how often the peer's reports are polled, by default every second. Such a peer reports every stream, so a missing
// block means that none of our packets has arrived.
func (s *Session) ExpectReports(interval time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reports.expect = interval
}

// Unheard returns how much audio had been sent after the last acknowledged packet, as of the peer's last report. It is 0 for a peer that
// sends no reception reports.
func (s *Session) Unheard() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Duration(s.reports.arrived.unheard) * s.agreed.PacketTime
}
