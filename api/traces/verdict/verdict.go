package verdict

import (
	"fmt"
	"slices"
	"strings"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// Of returns the verdict on a call, which has at least one leg.
func Of(legs []v1.CallLeg) string {
	return strings.Join(slices.Concat([]string{outcome(legs)}, course(legs), audio(legs)), " ")
}

// sentence formats a sentence, which must begin with an ASCII letter.
func sentence(format string, args ...any) string {
	text := fmt.Sprintf(format, args...)
	return strings.ToUpper(text[:1]) + strings.TrimRight(text[1:], ". ") + "."
}

// length writes a duration as "42 s" or "3 min 5 s".
func length(d time.Duration) string {
	s := int(max(d, 0).Seconds()) // whole seconds, as in usage records
	switch {
	case s <= 120:
		return fmt.Sprintf("%d s", s)
	case s%60 == 0:
		return fmt.Sprintf("%d min", s/60)
	}
	return fmt.Sprintf("%d min %d s", s/60, s%60)
}

func seconds[N int | int64](n N) string { return length(time.Duration(n) * time.Second) }

func only(legs []v1.CallLeg, wanted func(v1.CallLeg) bool) []v1.CallLeg {
	return slices.DeleteFunc(slices.Clone(legs), func(l v1.CallLeg) bool { return !wanted(l) })
}

// preferably is only, but returns all legs rather than none.
func preferably(legs []v1.CallLeg, wanted func(v1.CallLeg) bool) []v1.CallLeg {
	if some := only(legs, wanted); len(some) > 0 {
		return some
	}
	return legs
}

func isAnswered(l v1.CallLeg) bool { return !l.AnsweredAt.IsZero() }
func isOpen(l v1.CallLeg) bool     { return l.EndedAt.IsZero() }
func isOutbound(l v1.CallLeg) bool { return l.Direction == "out" }
func isExternal(l v1.CallLeg) bool { return l.Kind != v1.LegInternal }

func endedBy(l v1.CallLeg, causes ...store.ReleaseCause) bool {
	return slices.Contains(causes, store.ReleaseCause(l.Cause))
}

// lastStep returns a leg's last step with a name and one of the outcomes. The empty name matches any but a release.
func lastStep(l v1.CallLeg, name string, outcomes ...string) (v1.CallStep, bool) {
	for _, s := range slices.Backward(l.Steps) {
		if (s.Step == name || name == "" && s.Step != "release") && slices.Contains(outcomes, s.Outcome) {
			return s, true
		}
	}
	return v1.CallStep{}, false
}
