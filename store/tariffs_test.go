package store

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/store/money"
)

// A price that nothing can be charged by is refused when it is set, and the error
// names what is wrong, and the fix.
func TestPriceIsChecked(t *testing.T) {
	night := Period{When: week.Span{Days: week.All, From: 1200, To: 480}, PerMinute: 10_000}
	full := Price{PerMinute: 30_000, First: time.Minute, Next: time.Second, Connect: 100_000, Free: time.Minute, Grace: 5 * time.Second,
		Least: 50_000, Most: money.Unit, Periods: []Period{night}, Zone: "Europe/Berlin"}
	if err := (Rate{TariffID: "t", Service: ServiceConferencing, Price: full}).Validate(); err != nil {
		t.Error(err)
	}
	for want, spoil := range map[string]func(*Price){
		"price per minute":              func(p *Price) { p.PerMinute = -1 },
		"connect fee":                   func(p *Price) { p.Connect = -1 },
		"minimum charge":                func(p *Price) { p.Least = -100 },
		"maximum charge":                func(p *Price) { p.Most = maxMoney + ChargeStep },
		"at most four digits":           func(p *Price) { p.Most = 1_000_001 },
		"not exceed the maximum charge": func(p *Price) { p.Least, p.Most = 200, 100 },
		"first interval":                func(p *Price) { p.First = 0 },
		"next interval":                 func(p *Price) { p.Next = 1500 * time.Millisecond },
		"at most a year":                func(p *Price) { p.Next = MaxUse + time.Second },
		"free time":                     func(p *Price) { p.Free = -time.Second },
		"grace time":                    func(p *Price) { p.Grace = time.Millisecond },
		"IANA name":                     func(p *Price) { p.Zone = "Berlin" },
		`time zone "Local"`:             func(p *Price) { p.Zone = "Local" },
		"it has no days":                func(p *Price) { p.Periods = []Period{night, {When: week.Span{To: 1440}}} },
		"number of periods":             func(p *Price) { p.Periods = make([]Period, 101) },
		"price per minute of a period":  func(p *Price) { p.Periods = []Period{{When: night.When, PerMinute: -1}} },
	} {
		p := full
		spoil(&p)
		err := Rate{TariffID: "t", Service: ServiceConferencing, Price: p}.Validate()
		if !errors.Is(err, ErrInvalid) || !strings.Contains(err.Error(), want) {
			t.Errorf("%v; want it to say %q", err, want)
		}
	}
	if n := testing.AllocsPerRun(100, func() { _ = full.Validate() }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
