package users

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/chaos/crowd/signature"
	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// setHours leads two of three menus' numbers through opening hours to an office menu, unless the build has none. The model does not
// tell that from an application. Half of these hours lead there only by their night key, so a node that forgets it rings the owner at once.
func (s setup) setHours(ctx context.Context) error {
	help, err := s.System.Feed(ctx, s.allUsers()[0].Node, "", "groups", "add", "--help")
	if err != nil || !strings.Contains(help, "--when-open") {
		return err
	}
	if err := tone.Sine(signature.Rate, 425, -20, time.Second).WriteWAV(s.file("menu.wav")); err != nil {
		return err
	}
	var chains [][][]string
	for i, e := range s.targets(model.CallsMenu) {
		if i%3 > 0 { // a scenario's only menu is an application
			chains = append(chains, s.hoursOf(e, i%3 == 1))
		}
	}
	return inParallel(chains, func(commands [][]string) error {
		for _, args := range commands {
			if err := s.Provision(ctx, args...); err != nil {
				return err
			}
		}
		return nil
	})
}

// hoursOf returns the commands for one user, in their order.
func (s setup) hoursOf(e model.Endpoint, night bool) [][]string {
	account, greeting, number := s.title(e.Name), "custom-"+e.Name, s.number(menuFromOutside, e.Name)
	menu, hours := "menu-"+e.Name, fmt.Sprint("hours-", e.Name, "-", s.serial)
	open, closed, key := menu, s.extension(e.Name), "off"
	if night {
		open, closed, key = closed, open, "on"
	}
	return [][]string{
		{"prompts", "upload", greeting, s.file("menu.wav"), "--customer", s.title(e.Customer)},
		{"groups", "add", menu, "--account", account, "--kind", "menu", "--greeting", greeting, "--choice-time", "1m",
			"--choice", "1=" + s.extension(e.Name)},
		{"groups", "add", hours, "--account", account, "--kind", "hours", "--zone", "UTC", "--when-open", open, "--when-closed", closed},
		{"groups", "night", hours, key},
		{"numbers", "remove", number, "--yes"},
		{"numbers", "add", number, "--forward", "sip:" + hours + "@conclave", "--account", account},
	}
}
