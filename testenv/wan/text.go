package wan

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

// The keywords for the fields of an [Impairment], in output order.
const (
	sayDelay     = "delay"
	sayJitter    = "jitter"
	sayLoss      = "loss"
	sayDuplicate = "duplicate"
	sayReorder   = "reorder"
	sayHoldBack  = "hold back"
	sayRate      = "rate"
	sayBuffer    = "buffer"
	sayMaxPacket = "packets up to"
	sayUp        = "up"
	sayDown      = "down"
	sayPerfect   = "perfect"
)

// String returns the form that [ParseImpairment] reads: "delay 80ms, loss 5%", or "perfect".
func (i Impairment) String() string {
	var words []string
	say := func(name string, is bool, value string) {
		if is {
			words = append(words, name+" "+value)
		}
	}
	say(sayDelay, i.Delay != 0, i.Delay.String())
	say(sayJitter, i.Jitter != 0, i.Jitter.String())
	say(sayLoss, i.Loss != 0, ShareText(i.Loss))
	say(sayDuplicate, i.Duplicate != 0, ShareText(i.Duplicate))
	say(sayReorder, i.Reorder != 0, ShareText(i.Reorder))
	say(sayHoldBack, i.HoldBack != 0, i.HoldBack.String())
	say(sayRate, i.Rate != 0, RateText(i.Rate))
	say(sayBuffer, i.Buffer != 0, i.Buffer.String())
	say(sayMaxPacket, i.MaxPacket != 0, strconv.Itoa(i.MaxPacket))
	say(sayUp, i.Up != 0, i.Up.String())
	say(sayDown, i.Down != 0, i.Down.String())
	if len(words) == 0 {
		return sayPerfect
	}
	return strings.Join(words, ", ")
}

// ParseImpairment reads what [Impairment.String] writes.
func ParseImpairment(text string) (i Impairment, err error) {
	if strings.TrimSpace(text) == sayPerfect {
		return i, nil
	}
	for phrase := range strings.SplitSeq(text, ",") {
		if err := i.Set(phrase); err != nil {
			return i, err
		}
	}
	return i, i.Validate()
}

// Set sets one field, as in "loss 5%".
func (i *Impairment) Set(phrase string) (err error) {
	phrase = strings.TrimSpace(phrase)
	cut := strings.LastIndexByte(phrase, ' ')
	name, value := strings.TrimSpace(phrase[:max(cut, 0)]), phrase[cut+1:]
	switch name {
	case sayDelay:
		i.Delay, err = time.ParseDuration(value)
	case sayJitter:
		i.Jitter, err = time.ParseDuration(value)
	case sayLoss:
		i.Loss, err = ParseShare(value)
	case sayDuplicate:
		i.Duplicate, err = ParseShare(value)
	case sayReorder:
		i.Reorder, err = ParseShare(value)
	case sayHoldBack:
		i.HoldBack, err = time.ParseDuration(value)
	case sayRate:
		i.Rate, err = ParseRate(value)
	case sayBuffer:
		i.Buffer, err = time.ParseDuration(value)
	case sayMaxPacket:
		i.MaxPacket, err = strconv.Atoi(value)
	case sayUp:
		i.Up, err = time.ParseDuration(value)
	case sayDown:
		i.Down, err = time.ParseDuration(value)
	default:
		return fmt.Errorf("%q is not an impairment: write one of delay 80ms, jitter 10ms, loss 5%%, duplicate 1%%, reorder 1%%, hold "+
			"back 20ms, rate 256kbit, buffer 200ms, packets up to 1200, up 3s, down 1s", phrase)
	}
	if err != nil {
		return fmt.Errorf("%q: %w", phrase, err)
	}
	return nil
}

// ParseShare reads a percentage as a share of 1.
func ParseShare(s string) (float64, error) {
	text, marked := strings.CutSuffix(s, "%")
	v, err := strconv.ParseFloat(text, 64)
	if err != nil || !marked || !(v >= 0 && v <= 100) {
		return 0, errors.New("write a percentage from 0% to 100%, such as 5%")
	}
	return v / 100, nil
}

// ShareText is a share of 1 as a percentage.
func ShareText(share float64) string { return strconv.FormatFloat(share*100, 'g', 4, 64) + "%" }

// ParseRate reads bits in a second, such as 256kbit.
func ParseRate(s string) (int64, error) {
	text, unit := strings.ToLower(s), 1.0
	for _, u := range []struct {
		suffix string
		bits   float64
	}{{"gbit", 1e9}, {"mbit", 1e6}, {"kbit", 1e3}, {"bit", 1}} {
		if rest, found := strings.CutSuffix(text, u.suffix); found {
			text, unit = rest, u.bits
			break
		}
	}
	v, err := strconv.ParseFloat(text, 64)
	if err != nil || !(v >= 0 && v*unit <= math.MaxInt32*1e3) {
		return 0, errors.New("write bits per second, such as 64000, 256kbit or 2mbit")
	}
	return int64(v * unit), nil
}

// RateText is a rate as [ParseRate] reads it.
func RateText(bits int64) string {
	switch {
	case bits >= 1e6:
		return strconv.FormatFloat(float64(bits)/1e6, 'g', 4, 64) + "mbit"
	case bits >= 1e3:
		return strconv.FormatFloat(float64(bits)/1e3, 'g', 4, 64) + "kbit"
	}
	return strconv.FormatInt(bits, 10) + "bit"
}
