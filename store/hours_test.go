package store

import (
	"encoding/json"
	"testing"
	"time"
)

func TestPeriodsOfOpeningHours(t *testing.T) {
	var h OpeningHours
	const stored = `{"Zone":"Europe/Berlin","Times":["mon-fri 09:00-17:00","sat 22:00-02:30"],"Holidays":["Dec 24 to Jan 1","2027-05-06"]}`
	if err := json.Unmarshal([]byte(stored), &h); err != nil {
		t.Fatal(err)
	}
	for utc, want := range map[string]OpeningPeriod{
		"2027-03-26 07:59": PeriodClosed, "2027-03-26 08:00": PeriodOpen, "2027-03-26 16:00": PeriodClosed,
		"2027-03-29 07:00": PeriodOpen, "2027-03-29 15:00": PeriodClosed, // in summer time
		"2027-03-28 00:59": PeriodOpen, "2027-03-28 01:00": PeriodClosed, // 02:30 is skipped
		"2027-10-31 00:15": PeriodOpen, "2027-10-31 01:15": PeriodOpen, "2027-10-31 01:30": PeriodClosed, // 02:15 comes twice
		"2027-12-23 22:59": PeriodClosed, "2027-12-23 23:00": PeriodHoliday, "2030-01-01 10:00": PeriodHoliday, "2030-01-02 10:00": PeriodOpen,
		"2027-05-06 10:00": PeriodHoliday, "2030-05-06 10:00": PeriodOpen,
	} {
		at, _ := time.Parse("2006-01-02 15:04", utc)
		if got := h.At(at, false); got != want || h.At(at, true) == PeriodOpen {
			t.Errorf("at %s UTC it is %s, and %s with the night key; want %s", utc, got, h.At(at, true), want)
		}
	}
}
