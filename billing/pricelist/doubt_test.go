package pricelist

import (
	"strings"
	"testing"
)

// A heading is read for a tariff in its currency, and refused for another.
func TestCurrenciesInHeadings(t *testing.T) {
	for heading, want := range map[string]string{
		"Rate (Euro)": "EUR 2.00", "Rate in Euro": "EUR 2.00", "Price (euros/min)": "EUR 2.00", "Preis in Euro": "EUR 2.00",
		"Rate (C$)": "CAD 2.00", "Rate (CAD $)": "CAD 2.00", "Rate (Canadian dollars)": "CAD 2.00", "Rate (A$)": "AUD 2.00",
		"Rate (R$)": "BRL 2.00", "Rate (zł)": "PLN 2.00", "Rate (sek)": "SEK 2.00", "Rate (kr)": "NOK 2.00", "Rate (RON)": "RON 2.00",
		"Rate (Pounds)": "GBP 2.00", "Rate (Dollar)": "USD 2.00", "Rate (US$)": "USD 2.00", "rate_eur": "EUR 2.00",
		"Rate (Euro cents/min)": "EUR 0.02", "Rate (pence)": "GBP 0.02", "Rate (p/min)": "GBP 0.02", "Rate (GBp)": "GBP 0.02",
		"Rate (Rappen)": "CHF 0.02", "Rate (USc)": "USD 0.02", "Rate (US cents)": "USD 0.02", "Preis (Euro/Sek)": "EUR 120.00",
	} {
		file := []byte("Code," + heading + "\n44,2\n")
		currency, price, _ := strings.Cut(want, " ")
		if l, err := Read(file, Options{Currency: currency}); err != nil || len(l.Prices) != 1 || l.Prices[0].PerMinute.String() != price {
			t.Errorf("%s: %+v, %v, want %s", heading, l, err, want)
		}
		other := "USD"
		if currency == other {
			other = "EUR"
		}
		for _, unit := range []string{"", "cents/min"} {
			if _, err := Read(file, Options{Currency: other, Unit: unit}); err == nil || !strings.Contains(err.Error(), "the tariff in "+other) {
				t.Errorf("%s for %s with the unit %q: %v", heading, other, unit, err)
			}
		}
	}
}

// Text without a field is read as it is meant, or refuses the list or the row. Harmless text does neither.
func TestTextThatMayChangePrices(t *testing.T) {
	const areas, table = "Country code,Area code,Rate\n", "Code,Rate\n44,1\n"
	for _, c := range []struct {
		file, want, refusal string // want begins the summary
		Options
	}{
		{file: "Prices in Euro\n" + table, refusal: "may be in EUR"},
		{file: "Prices in Euro cents\n" + table, refusal: "may be in EUR", Options: Options{Unit: "cents/min"}},
		{file: "Prices are per second\n" + table, refusal: "--unit"},
		{file: "ALL PRICES IN US DOLLARS\nBilled per second\n" + table, want: "44 1.00; row 1"},
		{file: "Euro Telecom\n" + table, want: "44 1.00; row 1", Options: Options{Unit: "USD/min"}},
		{file: "Code,Price/30s\n44,1", want: "44 2.00"},
		{file: "Code,Rate (30s)\n44,1", refusal: "is not clear"},
		{file: "Code,Rate (5 min)\n44,1", refusal: "is not clear"},
		{file: "Code,Rate (¢)\n44,1", want: "44 0.01"},
		{file: "Code,Rate (₫)\n44,1", refusal: "the tariff in USD"},
		{file: "Code,Rate (doubloons)\n44,1", refusal: `"Rate (doubloons)" is not understood`},
		{file: "Code,Rate,Money\n44,1,EUR", refusal: "--ignore-column 3"},

		{file: areas + "49,,1\n49,49151,1\n44,447,1", refusal: "--column prefix=2"},
		{file: areas + "49,49151,1\n33,6,1", refusal: "--column prefix=2"},
		{file: areas + "49,49151,1", want: "49151 1.00", Options: Options{Columns: map[Field]string{Prefix: "2"}}},
		{file: areas + "49,30,1\n49,4921,1\n7,701,1", want: "4930 1.00; 494921 1.00; 7701 1.00"},
		{file: areas + "49,030,1\n39,06,1\n225,07,1\n44,20;0121,1\n49,+49151,1", want: "22507 1.00; 3906 1.00; problem 2; problem 5; problem 6"},

		{file: "Code,Rate,Comment\n41,1,Code closed\n42,0,ask us\n43,0,toll free\n44,1,ask us", want: "43 0.00; 44 1.00; problem 2; problem 3"},
		{file: "Code,Rate,Change\n41,1,I\n42,0,D\n43,0,B\n44,1,D\n45,1,B", want: "41 1.00; 44 1.00; problem 3; problem 4; problem 6"},
		{file: "ISO,Country,Name,Code,Rate\nGB,UK,UK 800,44800,0\nGB,UK,UK closed,449,0", want: "44800 0.00; problem 3"},
		{file: "Code,Rate,Comment\n42,0,ask us", want: "42 0.00", Options: Options{Ignore: []string{"3"}}},
		{file: table + "Blocked destinations\n449,0\n448,1\n447,blocked\nAsia\n81,1",
			want: "44 1.00; 447 blocked; 81 1.00; problem 4; problem 5"},
		{file: table + "Special\n449,0", want: "44 1.00; problem 4"},
		{file: table + "Freephone\n44800,0", want: "44 1.00; 44800 0.00"},
		{file: "Other codes are blocked\n" + table, want: "44 1.00; row 1"},
		{file: table + "449,0\nCodes without a price are closed", want: "44 1.00; problem 3"},

		{file: "Code,Rate,Initial,Increment\n44,1,30,6", want: "44 1.00 30/6"},
		{file: "Code,Rate,Min duration (min),Increment (sec)\n44,1,1,1", want: "44 1.00 60/1"},
		{file: "Code,Rate,Time band\n44,1,Peak", refusal: "--ignore-column 3"},
		{file: "Code,Rate,Notes\n41,1,Off-peak\n42,1,per call\n43,1,per second\n44,1,per minute\n45,1,billed per second",
			want: "44 1.00; 45 1.00; problem 2; problem 3; problem 4"},
		{file: "Code,Rate,Activation\n44,1,2027-02-01", want: "44 1.00 from 02-01"},
		{file: "Code,Rate,Go live\n44,1,2027-02-01", refusal: "--column FIELD=3"},
		{file: "Code,Rate,Last modified\n44,1,2026-02-01", want: "44 1.00; the column"},
		{file: "Effective date: 2027-02-01\nCode,Rate,From\n43,1,2027-03-01\n44,1,", want: "43 1.00 from 03-01; 44 1.00 from 02-01; prices"},
		{file: "Valid from,1 Feb 2027\n" + table, want: "44 1.00 from 02-01"},
		{file: "Effective 03/04/2027\n" + table, refusal: "--from"},
		{file: "Effective 03/04/2027\n" + table, want: "44 1.00; row 1", Options: Options{HasFrom: true}},
		{file: table + "Effective from 2027-02-01\n49,1", refusal: "--from"},
		{file: "Increases are effective after 7 days\n" + table, want: "44 1.00; row 1"},
	} {
		c.Currency = "USD"
		l, err := Read([]byte(c.file), c.Options)
		if err != nil {
			if c.refusal == "" || !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("%q: %v", c.file, err)
			}
		} else if got := summary(l); c.refusal != "" || !strings.HasPrefix(got, c.want) {
			t.Errorf("%q:\n got %s\nwant %s%s", c.file, got, c.want, c.refusal)
		}
	}
}
