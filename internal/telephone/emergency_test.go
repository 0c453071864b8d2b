package telephone

import "testing"

func TestEmergencyNumbers(t *testing.T) {
	for country, numbers := range map[string]map[string]bool{
		"":   {"112": true, "911": true, "999": true, "1-1-2": true, "4989123456": false, "+49112": false, "": false, "12345": false},
		"DE": {"112": true, "110": true, "tel:112": true, "110;phone-context=+49": true, "089 112112": false, "+4911212345": false},
		"US": {"911": true, "9115550100": true, "8665552637": false},
	} {
		c, err := In(country)
		if err != nil {
			t.Fatal(err)
		}
		for number, want := range numbers {
			if got := c.Emergency(number); got != want {
				t.Errorf("%q in %q: %t", number, country, got)
			}
		}
	}
}

func TestLocalEmergencyNumbers(t *testing.T) {
	for country, numbers := range map[string]map[string]bool{
		"":   {"112": true, "911": true, "101": false, "110": false},
		"DE": {"112": true, "110": true, "101": false, "911": false, "1120": false},
	} {
		c, err := In(country)
		if err != nil {
			t.Fatal(err)
		}
		for number, want := range numbers {
			if got := c.LocalEmergency(number); got != want {
				t.Errorf("%q in %q: %t", number, country, got)
			}
		}
	}
}
