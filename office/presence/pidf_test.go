package presence

import (
	"strings"
	"testing"
)

func document(content string) string {
	return `<?xml version="1.0" encoding="UTF-8"?><presence xmlns="urn:ietf:params:xml:ns:pidf" ` +
		`xmlns:dm="urn:ietf:params:xml:ns:pidf:data-model" xmlns:r="urn:ietf:params:xml:ns:pidf:rpid" entity="sip:ann@example.com">` +
		content + `</presence>`
}

func tuple(basic string) string {
	return `<tuple id="t"><status><basic>` + basic + `</basic></status></tuple>`
}

func person(activities string) string {
	return `<dm:person id="p"><r:activities>` + activities + `</r:activities></dm:person>`
}

func TestReadPIDF(t *testing.T) {
	for text, want := range map[string]Presence{
		document(""):                                                                          {Status: Available},
		document(tuple("open") + person("")):                                                  {Status: Available},
		document(tuple("unknown")):                                                            {Status: Available},
		document(tuple(" closed ")):                                                           {Status: Offline},
		document(tuple("closed") + tuple("open")):                                             {Status: Available},
		document(tuple("closed") + person("<r:busy/>")):                                       {Status: Busy},
		document(tuple("open") + person("<r:away/><r:on-the-phone/>")):                        {Status: OnThePhone},
		document(tuple("open") + person("<r:note>Zoo</r:note><r:vacation/>")):                 {Status: Away, Note: "Zoo"},
		document(`<tuple><status><r:activities><r:meeting/></r:activities></status></tuple>`): {Status: Busy},
		document("<note> </note><note>a &lt;b&gt;\n\tc\u009b</note>"):                         {Status: Available, Note: "a <b> c"},
		document("<note>" + strings.Repeat("ä", 500) + "</note>"):                             {Status: Available, Note: strings.Repeat("ä", maxNote)},
		strings.Replace(document("<note>B\xfcro</note>"), "UTF-8", "iso-8859-1", 1):           {Status: Available, Note: "Büro"},
	} {
		if got, err := readPIDF([]byte(text)); got != want || err != nil {
			t.Errorf("%s\ngives %+v, %v; want %+v", text, got, err, want)
		}
	}
	for _, text := range []string{
		"open", "<dialog-info/>", "<presence>", document("<note>\xff</note>"), strings.Replace(document(""), "UTF-8", "EBCDIC", 1),
		`<!DOCTYPE presence [<!ENTITY e "text">]><presence><note>&e;</note></presence>`,
		"<presence>" + strings.Repeat("<a>", maxDocument/3),
	} {
		if got, err := readPIDF([]byte(text)); err == nil {
			t.Errorf("%.100s gives %+v", text, got)
		}
	}
}

func TestWrittenPIDFKeepsTextAsText(t *testing.T) {
	const note = `</note><rpid:away/> & "more"`
	for status, read := range map[Status]Status{
		Offline: Offline, Available: Available, Away: Away, Busy: Busy, OnThePhone: OnThePhone, DoNotDisturb: Busy,
	} {
		text := writePIDF(`sip:"><x@example.com`, Presence{status, note})
		if got, err := readPIDF(text); got != (Presence{read, note}) || err != nil {
			t.Errorf("%s\nis read as %+v, %v", text, got, err)
		}
	}
}

func TestCompose(t *testing.T) {
	lunch := Presence{Away, "lunch"}
	for facts, want := range map[sources]Presence{
		{}:                                     {Status: Offline},
		{doNotDisturb: true, published: lunch}: {Status: Offline},
		{inCall: true}:                         {Status: OnThePhone},
		{registered: true}:                     {Status: Available},
		{registered: true, published: lunch}:   lunch,
		{registered: true, inCall: true, published: lunch}:   {OnThePhone, "lunch"},
		{registered: true, inCall: true, doNotDisturb: true}: {Status: DoNotDisturb},
	} {
		if got := facts.compose(); got != want {
			t.Errorf("%+v gives %+v, want %+v", facts, got, want)
		}
	}
}
