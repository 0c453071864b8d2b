package pricelist

import (
	"fmt"
	"strings"
	"testing"
)

func TestColumnsThatMayHoldMoney(t *testing.T) {
	read := func(heading, cell string, o Options) (*List, error) {
		o.Currency = "USD"
		return Read(fmt.Appendf(nil, "Code,Cost / Min (USD),%s\n43,1,\n44,1,%q\n", heading, cell), o)
	}
	for _, heading := range []string{"Connection Cost (USD)", "Connect Cost", "connectcost", "Setup price", "Call setup fee"} {
		if l, err := read(heading, "0.05", Options{}); err != nil || summary(l) != "43 1.00; 44 1.00+0.05" {
			t.Errorf("%s: %+v, %v", heading, l, err)
		}
	}
	for heading, cell := range map[string]string{
		"Grace Time": "5", "Included Seconds": "0", "Free seconds": "30", "Initial cost": "0.1", "Network cost": "2", "Sunday price": "0",
		"VAT": "19%", "Markup": "1e-2", "USD": "0", "Aufbau": "5 ct", "Establecimiento": "0,05", "Extra": "$1", "Comment": "USD 0.05/call",
		"Terms": "60/1", "Carrier B": "0.012", "Current connection fee": "0.05", "": "7",
	} {
		_, err := read(heading, cell, Options{})
		if err == nil || !strings.Contains(err.Error(), heading) || !strings.Contains(err.Error(), "--ignore-column 3") {
			t.Errorf("%s with %s: %v", heading, cell, err)
		}
		if l, err := read(heading, cell, Options{Ignore: []string{"3"}}); err != nil || summary(l) != "43 1.00; 44 1.00" {
			t.Errorf("%s is ignored: %+v, %v", heading, l, err)
		}
	}
	for heading, cell := range map[string]string{
		"Trunk": "1", "MNC": "01,02", "Rate ID": "17", "Rate center": "Boston 2", "Old rate": "0.9", "Current rate (USD)": "0.9", "#": "2",
		"Price change": "-0.1", "ASR": "45.5%", "Precedence": "3", "Comment": "see note 2", "Reserved": "0", "Updated": "01.02.2026",
	} {
		file := fmt.Appendf(nil, "Code,New rate,%s\n44,1,%q\n", heading, cell)
		if l, err := Read(file, Options{Currency: "USD"}); err != nil || summary(l) != fmt.Sprintf("44 1.00; the column %q is not read", heading) {
			t.Errorf("%s with %s: %+v, %v", heading, cell, l, err)
		}
	}
}
