package v1

// PBX has the settings of a SIP user that is the trunk of a customer's PBX.
type PBX struct {
	IsPBX            bool   `json:"pbx,omitempty" doc:"It is a PBX: it gets the dialled number, and may present any number that is forwarded to it"`
	PBXAddress       string `json:"pbxAddress,omitempty" doc:"Where the PBX is without a registration" example:"192.0.2.7:5060;transport=tcp"`
	PBXSecondAddress string `json:"pbxSecondAddress,omitempty" doc:"Called when the registration and the first address fail"`
	PBXTrustUDP      bool   `json:"pbxTrustUdp,omitempty" doc:"Calls from its addresses need no password over UDP either"`
	PBXChannels      int    `json:"pbxChannels,omitempty" doc:"Limit of its concurrent calls, in and out together. Absent: none"`
	PBXFallback      string `json:"pbxFallback,omitempty" doc:"Number that is called while the PBX is unreachable" example:"+491711234567"`
}

// PBXEdit changes the settings of a PBX that are given, and leaves the rest.
type PBXEdit struct {
	IsPBX            *bool   `json:"pbx,omitempty" doc:"It is a PBX: it gets the dialled number, and may present any number that is forwarded to it. false removes its other PBX settings"`
	PBXAddress       *string `json:"pbxAddress,omitempty" maxLength:"100" doc:"IP[:PORT][;transport=tcp or tls] of a PBX that does not register; empty removes it. Only an operator may change it" example:"192.0.2.7;transport=tcp"`
	PBXSecondAddress *string `json:"pbxSecondAddress,omitempty" maxLength:"100" doc:"Called when the registration and the first address fail; empty removes it. Only an operator may change it"`
	PBXTrustUDP      *bool   `json:"pbxTrustUdp,omitempty" doc:"Calls from its addresses need no password over UDP either, where a source can be forged. Only an operator may change it"`
	PBXChannels      *int    `json:"pbxChannels,omitempty" minimum:"0" maximum:"1000" doc:"Limit of its concurrent calls, in and out together; 0: none. Only an operator or a reseller may change it"`
	PBXFallback      *string `json:"pbxFallback,omitempty" maxLength:"64" doc:"Number that is called while the PBX is unreachable, at its account's cost; empty removes it" example:"+49 171 1234567"`
}
