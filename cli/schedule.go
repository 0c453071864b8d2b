package cli

import (
	"os"
	"strings"

	"github.com/conclave-voice/conclave/api/v1"
)

// showRoom prints a room and, for people, when its next conferences are.
func (t task) showRoom(r v1.Room) error {
	if err := t.one(r); err != nil || t.json || r.Schedule == nil {
		return err
	}
	zone, err := location(r.Schedule.Zone)
	if err != nil {
		return err
	}
	t.done("\nnext conferences:")
	for _, next := range r.Schedule.Next {
		t.done("  %s to %s", next.Start.In(zone).Format("Mon, 2 Jan 2006 15:04"), next.End.In(zone).Format("15:04 MST"))
	}
	return nil
}

// localZone returns the name of this machine's time zone, or nil.
func localZone() *string {
	name := os.Getenv("TZ")
	if name == "" {
		target, _ := os.Readlink("/etc/localtime") // where there is none, there is no name
		_, name, _ = strings.Cut(target, "/zoneinfo/")
	}
	if name == "" {
		return nil
	}
	return &name
}
