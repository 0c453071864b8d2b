package radius

import (
	"layeh.com/radius/rfc2866"

	"github.com/conclave-voice/conclave/media/quality"
	"github.com/conclave-voice/conclave/store"
)

// cause is a release cause in RADIUS and Q.850 terms.
type cause struct {
	terminate rfc2866.AcctTerminateCause
	q850      byte // h323-disconnect-cause; 16 is normal clearing
}

var causes = map[store.ReleaseCause]cause{
	store.CauseHangup:        {rfc2866.AcctTerminateCause_Value_UserRequest, 16},
	store.CauseLeft:          {rfc2866.AcctTerminateCause_Value_UserRequest, 16},
	store.CauseCancelled:     {rfc2866.AcctTerminateCause_Value_UserRequest, 16},
	store.CauseEjected:       {rfc2866.AcctTerminateCause_Value_AdminReset, 16},
	store.CauseEnded:         {rfc2866.AcctTerminateCause_Value_HostRequest, 16},
	store.CauseReferred:      {rfc2866.AcctTerminateCause_Value_HostRequest, 16},
	store.CauseProgram:       {rfc2866.AcctTerminateCause_Value_HostRequest, 16},
	store.CauseMoved:         {rfc2866.AcctTerminateCause_Value_NASRequest, 16},
	store.CauseClosed:        {rfc2866.AcctTerminateCause_Value_HostRequest, 16},
	store.CauseFunds:         {rfc2866.AcctTerminateCause_Value_SessionTimeout, 16},
	store.CauseTimeLimit:     {rfc2866.AcctTerminateCause_Value_SessionTimeout, 16},
	store.CauseAlone:         {rfc2866.AcctTerminateCause_Value_IdleTimeout, 16},
	store.CauseBlocked:       {rfc2866.AcctTerminateCause_Value_AdminReset, 16},
	store.CauseBadCode:       {rfc2866.AcctTerminateCause_Value_UserError, 21},          // call rejected
	store.CauseRefused:       {rfc2866.AcctTerminateCause_Value_ServiceUnavailable, 21}, // call rejected
	store.CauseCallerBlocked: {rfc2866.AcctTerminateCause_Value_ServiceUnavailable, 21}, // call rejected
	store.CauseNoInput:       {rfc2866.AcctTerminateCause_Value_IdleTimeout, 31},        // normal, unspecified
	store.CauseLimit:         {rfc2866.AcctTerminateCause_Value_ServiceUnavailable, 42}, // congestion
	store.CauseLost:          {rfc2866.AcctTerminateCause_Value_LostCarrier, 41},        // temporary failure
	store.CausePeerLost:      {rfc2866.AcctTerminateCause_Value_LostCarrier, 41},
	store.CauseNoMediaPath:   {rfc2866.AcctTerminateCause_Value_LostCarrier, 102},
	store.CauseMediaTimeout:  {rfc2866.AcctTerminateCause_Value_LostCarrier, 102}, // recovery on timer expiry
	store.CauseShutdown:      {rfc2866.AcctTerminateCause_Value_AdminReboot, 41},
	store.CauseNodeFailure:   {rfc2866.AcctTerminateCause_Value_NASReboot, 38}, // network out of order
	store.CauseBusy:          {rfc2866.AcctTerminateCause_Value_UserError, 17}, // user busy
	store.CauseNoAnswer:      {rfc2866.AcctTerminateCause_Value_UserError, 19}, // no answer from the user
	store.CauseDeclined:      {rfc2866.AcctTerminateCause_Value_UserError, 21}, // call rejected
	store.CauseNoNumber:      {rfc2866.AcctTerminateCause_Value_UserError, 1},  // unassigned number
	store.CauseProgramFailed: {rfc2866.AcctTerminateCause_Value_ServiceUnavailable, 41},
	store.CauseOutage:        {rfc2866.AcctTerminateCause_Value_ServiceUnavailable, 41},
	store.CauseError:         {rfc2866.AcctTerminateCause_Value_NASError, 41},
}

// causeOf maps a release cause. An unknown one counts as an internal error.
func causeOf(c store.ReleaseCause) cause {
	if known, ok := causes[c]; ok {
		return known
	}
	return causes[store.CauseError]
}

// impairment returns the ICPIF for h323-voice-quality, 0 (none) to 93: the distance from the E-model's best R, 93.2. mos is in hundredths,
// above 0.
func impairment(mos int) (icpif int) {
	for icpif < 93 && quality.MOS(93.2-float64(icpif))*100 > float64(mos)+0.5 {
		icpif++
	}
	return icpif
}
