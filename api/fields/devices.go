package fields

import "github.com/conclave-voice/conclave/api/v1"

// Devices is the table of SIP users' devices. The portal has the section "desk" for the settings of desk phones.
var Devices = Table{Name: "devices", View: v1.Device{}, Requests: []any{v1.NewDevice{}, v1.DeviceEdit{}}, Fields: []Field{
	{Path: "name", Kind: Text, Flag: "name", EditUsage: "new name",
		Control: Control{Label: "Name", Required: true, Hint: "Such as Desk or Mobile."}},
	{Path: "sipUser", Kind: Text},
	{Path: "vendor", Kind: Enum, Flag: "vendor", Usage: "yealink, snom, grandstream or linphone"},
	{Path: "timeZone", Kind: Text, Flag: "time-zone", Usage: "a desk phone's time `ZONE`, such as Europe/Berlin; empty: the phone's own",
		Control: Control{Section: "desk", Label: "Time zone", Hint: "Such as Europe/Berlin. Empty: the phone’s own."}},
	{Path: "keys", Kind: List,
		Flag: "keys", Usage: "a desk phone's lamp `KEYS`: extensions or feature codes with optional labels, such as '102,*701=Park 1'",
		Control: Control{Section: "desk", Label: "Lamp keys",
			Hint: "An extension or a feature code on each line, with an optional label: 102, or *701=Park 1."}},
}}
