package v1

import (
	"reflect"
	"testing"
)

// Programs compare these types with ==, or use them as map keys. A new field of a slice or map type would break their build.
func TestReleasedTypesStayComparable(t *testing.T) {
	for _, v := range []any{
		AccessNumberEdit{}, AccountCallsEdit{}, AccountLimits{}, AgentLogin{}, Alarm{}, Attempt{}, BookSum{}, Call{}, CallForwarding{},
		CallForwardingEdit{}, CallLink{}, CallRule{}, CallRuleEdit{}, CallStep{}, Callback{}, CalledNumber{}, CarrierProblem{},
		CarrierState{}, CarrierUsage{}, ChangePassword{}, ChoosePassword{}, Codec{}, Commanded{}, Conference{}, ConferenceEdit{},
		Connecting{}, CorrectedXDR{}, Correction{}, Customer{}, Delivery{}, Discrepancy{}, DrainMove{}, DrainStay{}, Draining{},
		EditPerson{}, FeatureCode{}, FieldChange{}, ForgottenPassword{}, GoToProvider{}, GroupEdit{}, GroupMember{}, GroupSettings{},
		InvitePerson{}, InvitedNumber{}, JoinLink{}, Joining{}, Keys{}, KeysRotated{}, LedgerEntry{}, LinkedPerson{}, LiveCall{},
		LoadPoint{}, Mailbox{}, MailboxPIN{}, MakeCallLink{}, MakeJoinLink{}, MediaDirection{}, NewAccount{}, NewCallRule{},
		NewConnection{}, NewCustomer{}, NewEntry{}, NewGroup{}, NewPerson{}, NewRecording{}, NewRoom{}, NewRoute{}, NewSecret{},
		NewTariff{}, NewTestCall{}, NewToken{}, Node{}, NodeDetail{}, NodeStatus{}, Occurrence{}, Occurrences{}, OtherCall{}, Outcome{},
		OwnSession{}, Participant{}, ParticipantEdit{}, ParticipantMedia{}, Period{}, Person{}, PersonLink{}, Phone{}, Place{},
		Presence{}, Probe{}, ProductService{}, Prompt{}, ProvePassword{}, Provider{}, ProviderAnswer{}, ProviderPage{}, PutCallback{},
		PutSIPUser{}, QueuedCall{}, RateKey{}, RatesSet{}, Recording{}, RecordingStorage{}, RemovedNode{}, Rename{}, ReportedMedia{},
		Revocation{}, Revoking{}, RoomEdit{}, RoomRecording{}, RoomRecordingEdit{}, RoomScheduleEdit{}, RoomSettings{}, Route{},
		SIPMessage{}, SIPParty{}, SIPUserEdit{}, SIPUserOffice{}, Score{}, Sentence{}, Session{}, SetAuthenticator{}, Settled{},
		SettledStays{}, SignIn{}, SilentNode{}, Site{}, SiteDrain{}, SiteDraining{}, Sound{}, Source{}, Switch{}, TLSProblem{},
		Target{}, Tariff{}, TariffWaiting{}, TimeSpan{}, Token{}, TokenEdit{}, TokenSecret{}, Usage{}, UseLink{}, Verdict{},
		VoiceMessage{}, VoiceMessageEdit{}, WaitingCaller{}, Way{}, Words{},
	} {
		if !reflect.TypeOf(v).Comparable() {
			t.Errorf("%T is no longer comparable; make its new field a pointer", v)
		}
	}
}
