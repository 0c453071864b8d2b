package emergency

import (
	"encoding/xml"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
)

var ann = store.SIPUser{Username: "ann", Realm: "conclave"}

func TestOnlyAPreciseLocationReplacesOurs(t *testing.T) {
	ours := pidfLO(ann, store.Location{Address: store.CivicAddress{Country: "DE", Street: "</RD>"}}, time.Time{})
	if !isPrecise(ours) || !strings.Contains(ours, "<RD>&lt;/RD&gt;</RD>") {
		t.Errorf("our own document is %s, want a precise one with its street escaped", ours)
	}
	with := func(info string) string {
		return "<presence><gp:location-info>" + info + "</gp:location-info></presence>"
	}
	for document, want := range map[string]bool{
		"":                                      false,
		ours[:len(ours)-3]:                      false,
		ours + strings.Repeat(" ", maxLocation): false,
		"<!DOCTYPE presence>" + ours:            false,
		"<a><location-info/><RD>Main</RD></a>":  false,

		with("<civicAddress/>"): false,
		with("<civicAddress><country>DE</country><A3>Ulm</A3><RD> </RD></civicAddress>"): false,
		with("<civicAddress><A6>Weinhof</A6></civicAddress>"):                            true,

		with("<Point><pos>0.0 0.0</pos></Point>"):                               false,
		with("<Point><pos>NaN 200</pos></Point>"):                               false,
		with("<Circle><gml:pos>48.1 11.5</gml:pos><radius>9</radius></Circle>"): true,
		with("<Point><coordinates>37:46:30N 122:25:10W</coordinates></Point>"):  true,
	} {
		if got := isPrecise(document); got != want {
			t.Errorf("%.120q is precise: %t, want %t", document, got, want)
		}
	}
}

func TestADocumentHasTheAddressAndThePoint(t *testing.T) {
	document := pidfLO(ann, store.Location{
		Address:     store.CivicAddress{Country: "US", Street: "Madison", HouseNumber: "1901B"},
		Coordinates: store.Coordinates{Latitude: 41.8781, Longitude: -87.6298},
	}, time.Time{})
	var got struct {
		Infos []struct {
			Number string `xml:"civicAddress>HNO"`
			Suffix string `xml:"civicAddress>HNS"`
			Point  struct {
				System   string `xml:"srsName,attr"`
				Position string `xml:"http://www.opengis.net/gml pos"`
			} `xml:"http://www.opengis.net/gml Point"`
		} `xml:"tuple>status>geopriv>location-info"`
	}
	const want = "[{1901 B { }} {  {urn:ogc:def:crs:EPSG::4326 41.8781 -87.6298}}]"
	if err := xml.Unmarshal([]byte(document), &got); err != nil || fmt.Sprint(got.Infos) != want {
		t.Errorf("the document has %v, %v; want %s:\n%s", got.Infos, err, want, document)
	}
}

func TestSplitHouseNumber(t *testing.T) {
	for text, want := range map[string]string{"8": "8|", "8 a": "8|a", "12-B": "12|B", "12 1/2": "12|1/2", "12-14": "12-14|", "N6W23": "N6W23|"} {
		if number, suffix := splitHouseNumber(text); number+"|"+suffix != want {
			t.Errorf("%q is split into %q and %q, want %s", text, number, suffix, want)
		}
	}
}
