package conference

import "testing"

// Nodes of two releases derive the policy from the same flags, and must agree.
func TestPolicyOfEachKindOfConference(t *testing.T) {
	for name, c := range map[string]struct {
		room Spec
		want Policy
	}{
		"stored room": {Spec{}, Policy{
			Keys: KeysMenu, Refer: ReferManages, Dial: DialList, AnswersOnJoin: true, ConfirmsDialOut: true, EntrySounds: true,
			Announce: true, Observable: true, ChargesStays: true, CountsTowardLimit: true,
		}},
		"ad-hoc conference": {Spec{AppControlled: true}, Policy{
			AppControlled: true, Keys: KeysIgnored, Refer: ReferRefused, Dial: DialList, AnswersOnJoin: true, EntrySounds: true,
			Observable: true, CallCommands: true, CountsTowardLimit: true,
		}},
		"billed ad-hoc conference": {Spec{AppControlled: true, Billed: true}, Policy{
			AppControlled: true, Keys: KeysIgnored, Refer: ReferRefused, Dial: DialList, AnswersOnJoin: true, EntrySounds: true,
			Observable: true, CallCommands: true, CountsTowardLimit: true, ChargesStays: true, SeparateStays: true, FromCall: true,
		}},
		"bridge": {Spec{TwoParty: true}, Policy{
			TwoParty: true, Keys: KeysPassThrough, Refer: ReferTransfers, Dial: DialPeer, Ringback: true, PassesCallerID: true,
			CallCommands: true,
		}},
		"bridge of an application": {Spec{TwoParty: true, AppControlled: true}, Policy{
			TwoParty: true, AppControlled: true, Keys: KeysPassThrough, Refer: ReferTransfers, Dial: DialNone, Ringback: true,
			PassesCallerID: true, CallCommands: true,
		}},
	} {
		if got := PolicyOf(c.room); got != c.want {
			t.Errorf("%s:\n got %+v\nwant %+v", name, got, c.want)
		}
	}
}
