package store

import "testing"

func TestRecentCodesYieldToTheCustomers(t *testing.T) {
	for _, c := range []struct {
		feature       Feature
		code, dialled string
		want          FeatureCall
	}{
		{FeaturePickup, "*67", "*67102", FeatureCall{FeaturePickup, "102"}},
		{FeatureSpeedDial, "*6", "*671", FeatureCall{FeatureSpeedDial, "71"}},
		{FeaturePark, "*80", "*801", FeatureCall{FeaturePark, "1"}},
		{FeatureRedial, "*67", "*67102", FeatureCall{}},
		{FeatureGroupPickup, "*8", "*80102", FeatureCall{FeatureIntercom, "102"}},
		{FeaturePickup, "", "*67102", FeatureCall{FeatureHideNumber, "102"}},
		{FeatureHideNumber, "#31#", "#31#102", FeatureCall{FeatureHideNumber, "102"}},
	} {
		o := Office{Codes: map[Feature]string{c.feature: c.code}}
		if got, _ := o.Match(c.dialled); got != c.want || o.validateCodes() != nil {
			t.Errorf("%s=%s: %s is %v, want %v; %v", c.feature, c.code, c.dialled, got, c.want, o.validateCodes())
		}
	}
}
