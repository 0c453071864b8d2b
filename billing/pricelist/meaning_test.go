package pricelist

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"
)

// summary formats a whole list compactly.
func summary(l *List) string {
	var parts []string
	for _, p := range l.Prices {
		text := p.Prefix + " " + cmp.Or(string(p.State), p.PerMinute.String())
		if p.Connect != 0 {
			text += "+" + p.Connect.String()
		}
		if p.First != 0 {
			text += fmt.Sprintf(" %v/%v", p.First.Seconds(), p.Next.Seconds())
		}
		if !p.From.IsZero() {
			text += " from " + strings.TrimSuffix(p.From.Format("01-02 15:04"), " 00:00")
		}
		parts = append(parts, text)
	}
	for _, p := range l.Problems {
		parts = append(parts, fmt.Sprint("problem ", p.Row))
	}
	return strings.Join(append(parts, l.Warnings...), "; ")
}

func TestListsMeanWhatTheySay(t *testing.T) {
	const cents = "; the prices are read as cents, and divided by 100"
	for _, c := range []struct {
		name, file, want string
		Options
	}{
		{name: "status", file: "Code,Rate,Status\n49,0.01,unblocked\n49900,0,Blocked\n49901,,deleted\n49902,0,D",
			want: "49 0.01; 49900 blocked; 49901 removed; problem 5"},
		{name: "flags", file: "Code,Rate,Blocked,Enabled\n41,1,0,yes\n42,0,1,yes\n43,0,,no\n44,blocked",
			want: "41 1.00; 42 blocked; 43 blocked; 44 blocked"},
		{name: "remarks", file: "Name,Code,Rate,Comment\n,41,1,Increase\n,42,0,BLOCKED\n,43,0,will be blocked\nUK (blocked),44,0",
			want: `41 1.00; 42 blocked; problem 4; problem 5; the column "Comment" is not read`},
		{name: "moved", file: "Code,Rate,Status\n49,1,deleted\n49,2,new", want: "49 2.00"},
		{name: "conflicts", file: "Code,Rate\n43,1\n43,2\n49,1\n49,blocked\n44,1\n44,1", want: "44 1.00; 49 blocked; problem 3; problem 5"},
		{name: "ends", file: "Code,Rate,Valid from,Valid to\n41,1,2027-01-01,2027-01-31\n42,1,2027-01-01,2027-01-31 23:59:59\n" +
			"42,2,2027-02-01,9999-12-31",
			want: "41 1.00 from 01-01; 41 removed from 02-01; 42 1.00 from 01-01; 42 2.00 from 02-01"},
		{name: "offer", file: "Code,Rate,From,Until\n49,1,2027-03-01,2027-03-31\n49,2,2027-01-01,",
			want: "49 2.00 from 01-01; 49 1.00 from 03-01; 49 2.00 from 04-01"},
		{name: "ends alone", file: "Code,Rate,Until\n49,2,\n49,1,2027-03-31", want: "49 1.00; 49 2.00 from 04-01"},
		{name: "UTC", file: "Code,Rate,From (UTC)\n49,2,2027-01-01",
			want: "49 2.00 from 01-01", Options: Options{Zone: time.FixedZone("", 3600)}},
		{name: "origins", file: "Origination Prefixes,Destination Prefixes,Rate,Price Per Call\n33,43664,0.03,\n,43664,0.21,0.15\n" +
			"33,43665,0.03,",
			want: "43664 0.21+0.15; problem 4; 2 rows for calls from some origins only are not read: a rate is for all callers"},
		{name: "cents", file: "Code,Rate (US cents per minute),Setup fee (USD)\n49,1.25,0.1", want: "49 0.0125+0.10" + cents},
		{name: "stated unit", file: "In cents\nCode,Rate\n49,1.25", want: "49 0.0125" + cents + `; row 1 is not read: "In cents"`,
			Options: Options{Unit: "cents/min"}},
		{name: "seconds", file: "Code,rate_per_sec\n49,0.0000125",
			want: "49 0.00075; the prices are read as those of 1 s, and converted to a minute"},
		{name: "plural", file: "Code(s),Rate(s)\n49,1", want: "49 1.00"},
		{name: "currency in a cell", file: "Code,Rate\n43,$1\n49,€1", want: "43 1.00; problem 3", Options: Options{Currency: "USD"}},
		{name: "minimum", file: "Code,Rate,Min duration (sec),Increment\n49,1,30,6", want: "49 1.00 30/6"},
		{name: "minutes", file: "Code,Rate,Increment (min)\n49,1,1/1", want: "49 1.00 60/60"},
		{name: "total", file: "Name,Code,Rate\na,49,1\nTotal,49,1", want: `49 1.00; row 3 is not read: "Total 49 1"`},
		{name: "total without a label", file: "Code,Rate\n43,1\n49,2\n92,3", want: `43 1.00; 49 2.00; row 4 is not read: "92 3"`},
		{name: "area", file: "Country code,Code,Rate\n49,151,1\n49,4930,1", want: "4930 1.00; problem 2"},
		{name: "area named", file: "Country code,Code,Rate\n49,151,1",
			want: "49151 1.00", Options: Options{Columns: map[Field]string{Area: "2"}}},
		{name: "numbered", file: "A,B (cents),Status\n49,1,\n43,0,blocked", want: "43 blocked; 49 0.01" + cents,
			Options: Options{Columns: map[Field]string{Prefix: "1", PerMinute: "2"}}},
		{name: "ignored", file: "Code,New rate,Old rate,Weekend\n49,1,2,3", want: `49 1.00; the column "Old rate" is not read`,
			Options: Options{Ignore: []string{"weekend"}}},
	} {
		if l, err := Read([]byte(c.file), c.Options); err != nil {
			t.Errorf("%s: %v", c.name, err)
		} else if got := summary(l); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s\n%v", c.name, got, c.want, l.Problems)
		}
	}
}
