package users

import (
	"fmt"

	"github.com/conclave-voice/conclave/chaos/traffic"
)

// directory names all that a run provisions for its users. Its numbers have this form:
//
//	1855 SSSSS 1 T K NNN   leads to a user; has an incoming rate
//	1855 SSSSS 2 T ...     leads to rooms
//
// S is the run's serial, K the service, and N the user. T is 0 for outside callers, whom a rule trusts, and 1 for phones, which need
// their passwords.
type directory struct {
	run    string
	serial int64
	index  map[string]int // of each endpoint
}

func newDirectory(plan traffic.Plan, o Options) directory {
	d := directory{run: o.Name, serial: o.Serial % 1e5, index: map[string]int{}}
	for i, e := range plan.Endpoints {
		d.index[e.Name] = i
	}
	return d
}

// title is the name of a customer and its tariff, or of a user's account, room and menu.
func (d directory) title(name string) string { return d.run + " " + name }

func (d directory) username(user string, renamed int) string {
	if renamed > 0 {
		user = fmt.Sprint(user, "-v", renamed+1)
	}
	return fmt.Sprint(user, "-", d.serial)
}

func (d directory) extension(user string) string { return fmt.Sprint(2000 + d.index[user]) }
func (d directory) queueName(user string) string { return fmt.Sprint("queue-", user, "-", d.serial) }
func (d directory) roomCode(user string) string  { return fmt.Sprint(400000 + d.index[user]) }

func (d directory) prefix() string         { return fmt.Sprintf("1855%05d", d.serial) }
func (d directory) trustedPattern() string { return d.prefix() + "?0*" }
func (d directory) incomingPrefix() string { return d.prefix() + "1" }
func (d directory) accessNumber() string   { return d.prefix() + "20" }

// The digits of a number between the prefix and the user.
const (
	userFromOutside   = "101"
	queueFromOutside  = "102"
	menuFromOutside   = "103"
	officeFromOutside = "104"
	userFromPhones    = "111"
	roomFromPhones    = "210"
)

func (d directory) number(kind, user string) string {
	return fmt.Sprintf("%s%s%03d", d.prefix(), kind, d.index[user])
}

func (d directory) outsideNumber(name string) string {
	return fmt.Sprintf("49171%05d%03d", d.serial, d.index[name])
}

const parkSlots = 9

func slot(n int) string { return fmt.Sprint("*70", n+1) }
