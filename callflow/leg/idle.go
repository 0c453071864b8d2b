package leg

import (
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
)

// Idle does nothing about what happens to a leg. A simple application has it, and adds what it needs.
type Idle struct{}

func (Idle) Pressed(byte, Method)           {}
func (Idle) Played(int)                     {}
func (Idle) Captured([]int16, int)          {}
func (Idle) Held(bool)                      {}
func (Idle) Ended(signaling.End, time.Time) {}
func (Idle) Gone(time.Duration, string)     {}
func (Idle) Agreed()                        {}
func (Idle) Ready() func()                  { return nil }
func (Idle) Due() time.Time                 { return time.Time{} }
func (Idle) Tick()                          {}
func (Idle) Thawed(time.Time)               {}
