package audiostream

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"sync"
	"time"
)

const (
	// maxAhead is how much audio a program may send before it is heard. Those that speak send faster than that.
	maxAhead = 5 * time.Minute
	// bufferStep of audio is free for each stream. More is taken from the customer's share, in such steps.
	bufferStep            = 20 * time.Second
	maxMarks, maxMarkName = 1000, 1000
	// smallPiece is up to how many samples pieces are joined, which bounds their number.
	smallPiece = 1024
	// partialFrameTicks is how long to wait for the rest of a frame.
	partialFrameTicks = 2
)

var errMarkName = fmt.Errorf("the name of a mark or the id of a sound is longer than the limit of %d bytes", maxMarkName)

// playout has what the program has sent, and the caller has not heard.
type playout struct {
	rate    int
	deaf    bool          // the program is not to be heard
	notify  func(message) // does not wait
	reserve func(bytes int) (release func(), err error)

	mu       sync.Mutex
	pieces   [][]int16 // as they came: the tick would wait while a long one is copied
	ahead    int       // samples in them
	reserved []func()  // releases each step
	added    int       // samples, since the beginning; only the reader uses it
	odd      []byte    // half a sample
	marks    []mark
	played   int // samples, since the beginning
	waited   int // ticks, for the rest of a frame
}

// mark is a place in the audio that the program wants to be told of.
type mark struct {
	at             int
	heard, dropped message
}

// add takes the samples over.
func (p *playout) add(pcm []int16) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ahead+len(pcm) > int(maxAhead.Seconds())*p.rate {
		return fmt.Errorf("the application has sent more than %v of audio ahead", maxAhead)
	}
	p.added += len(pcm)
	if p.deaf {
		return nil
	}
	for step := int(bufferStep.Seconds()) * p.rate; p.ahead+len(pcm) > (1+len(p.reserved))*step; {
		release, err := p.reserve(2 * step)
		if err != nil {
			return err
		}
		p.reserved = append(p.reserved, release)
	}
	if last := len(p.pieces) - 1; last >= 0 && len(p.pieces[last])+len(pcm) <= smallPiece {
		p.pieces[last] = append(p.pieces[last], pcm...)
	} else {
		p.pieces = append(p.pieces, pcm)
	}
	p.ahead, p.waited = p.ahead+len(pcm), 0
	return nil
}

// free gives the buffer back. The lock is held.
func (p *playout) free() {
	for _, release := range p.reserved {
		release()
	}
	p.pieces, p.ahead, p.reserved = nil, 0, nil
}

// addBytes adds samples of 16 bits, little endian. A message may end in the middle of one. Only the reader calls it.
func (p *playout) addBytes(b []byte) error {
	if len(p.odd) > 0 {
		b = append(p.odd, b...)
	}
	p.odd = bytes.Clone(b[len(b)&^1:])
	return p.add(samplesOf(b))
}

func samplesOf(b []byte) []int16 {
	pcm := make([]int16, len(b)/2)
	for i := range pcm {
		pcm[i] = int16(binary.LittleEndian.Uint16(b[2*i:]))
	}
	return pcm
}

// mark has one message sent when all that was added has been heard, or the other if it is dropped.
func (p *playout) mark(heard, dropped message) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.marks) >= maxMarks {
		return fmt.Errorf("the application has set more than %d marks ahead", maxMarks)
	}
	p.marks = append(p.marks, mark{p.played + p.ahead, heard, dropped})
	return nil
}

// drop forgets the marks and, if it is to, the audio.
func (p *playout) drop(audio bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range p.marks {
		p.notify(m.dropped)
	}
	p.marks = nil
	if audio {
		p.free()
	}
}

func (p *playout) pull(frame []int16) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	n := 0
	p.waited++
	if p.ahead >= len(frame) || p.waited > partialFrameTicks {
		for n < len(frame) && len(p.pieces) > 0 {
			copied := copy(frame[n:], p.pieces[0])
			n, p.pieces[0] = n+copied, p.pieces[0][copied:]
			if len(p.pieces[0]) == 0 {
				p.pieces[0], p.pieces = nil, p.pieces[1:]
			}
		}
		clear(frame[n:])
		p.ahead, p.played = p.ahead-n, p.played+n
		if p.ahead == 0 {
			p.free()
		}
	}
	for len(p.marks) > 0 && p.marks[0].at <= p.played {
		p.notify(p.marks[0].heard)
		p.marks = p.marks[1:]
	}
	return n > 0
}
