package v1

import (
	"reflect"
	"testing"
)

// Programs compare these types with ==, or use them as map keys. A new field of a slice or map type would break their build.
func TestReleasedTypesStayComparable(t *testing.T) {
	for _, v := range []any{
		AccessNumberEdit{}, AccountCallsEdit{}, AccountLimits{}, AdHocPrompts{}, AgentLogin{}, Alarm{}, Attempt{}, Blocked{}, BookSum{},
		Branding{}, BrandingEdit{}, Breakout{}, BreakoutEdit{}, Call{}, CallForwarding{}, CallForwardingEdit{}, CallLine{}, CallLink{},
		CallRule{}, CallRuleEdit{}, CallStep{}, Callback{}, CalledNumber{}, CarrierCost{}, CarrierEdit{}, CarrierProblem{},
		CarrierState{}, CarrierUsage{}, ChangePassword{}, ChoosePassword{}, Codec{}, Commanded{}, Conference{}, ConferenceEdit{},
		Connecting{}, CorrectedXDR{}, Correction{}, Cost{}, Customer{}, CustomerCounts{}, Delivery{}, Discrepancy{}, DrainMove{},
		DrainStay{}, Draining{}, EditPerson{}, ExampleScript{}, Failover{}, FeatureCode{}, FieldChange{}, Film{}, ForgottenPassword{},
		GoToProvider{}, GoneMember{}, GroupEdit{}, GroupMember{}, GroupSettings{}, HoursStatus{}, InvitePerson{}, InvitedNumber{},
		JoinLink{}, Joining{}, Keys{}, KeysRotated{}, LedgerEntry{}, LinkedPerson{}, ListedCallLink{}, LiveCall{}, LoadPoint{},
		LostChange{}, Mailbox{}, MailboxPIN{}, MakeCallLink{}, MakeJoinLink{}, MediaDirection{}, MediaVideo{}, MonthlyCount{},
		NewAccount{}, NewAdHocConference{}, NewCallRule{}, NewCaptions{}, NewConnection{}, NewCustomer{}, NewEntry{}, NewErasure{},
		NewGroup{}, NewPerson{}, NewRecording{}, NewRecordingLink{}, NewRoom{}, NewRoute{}, NewSIPUser{}, NewSecret{}, NewTariff{},
		NewTestCall{}, NewToken{}, NightKey{}, Node{}, NodeDetail{}, NodeStatus{}, Occurrence{}, Occurrences{}, OpeningHoursEdit{},
		OtherCall{}, Outcome{}, OwnSession{}, Parking{}, Participant{}, ParticipantEdit{}, ParticipantMedia{}, Period{}, Person{},
		PersonLink{}, PersonalExport{}, Phone{}, PhoneCredentials{}, PhoneSettings{}, Place{}, Presence{}, Probe{}, ProductService{},
		Prompt{}, ProvePassword{}, Provider{}, ProviderAnswer{}, ProviderPage{}, PushGateway{}, PushProblem{}, PutCallback{},
		PutPushGateway{}, PutSIPUser{}, QueuedCall{}, RateKey{}, RatesSet{}, RecordUser{}, Recording{}, RecordingLink{},
		RecordingStorage{}, RefusedRow{}, RemovedNode{}, Rename{}, ReportedMedia{}, Retention{}, RetentionPeriods{}, Revocation{},
		Revoking{}, RoomEdit{}, RoomOwner{}, RoomRecording{}, RoomRecordingEdit{}, RoomScheduleEdit{}, RoomSettings{}, Route{},
		SIPMessage{}, SIPParty{}, SIPUserEdit{}, SIPUserOffice{}, SIPUserSignIn{}, Score{}, ScriptProblem{}, Sentence{},
		ServiceAddress{}, Session{}, SetAuthenticator{}, SetRoomOwner{}, Settled{}, SettledStays{}, SetupEdit{}, SetupStep{}, SignIn{},
		SilentNode{}, Site{}, SiteDrain{}, SiteDraining{}, Sound{}, Source{}, StatementEntry{}, StatementLine{}, Subject{},
		SubjectUse{}, Switch{}, TLSProblem{}, Target{}, Tariff{}, TariffWaiting{}, TimeSpan{}, Token{}, TokenEdit{}, TokenSecret{},
		Transcript{}, TranscriptLine{}, Usage{}, UseLink{}, UserCall{}, Verdict{}, VideoPeriod{}, VoiceMessage{}, VoiceMessageEdit{},
		WaitingCaller{}, Way{}, Words{},
	} {
		if !reflect.TypeOf(v).Comparable() {
			t.Errorf("%T is no longer comparable; make its new field a pointer", v)
		}
	}
}
