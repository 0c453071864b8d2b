package sqlstore

import (
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/fault"
	"github.com/conclave-voice/conclave/store"
)

// These SQL expressions count what the row "account" has in use of its limits: by open stays, and by the leases that
// meet a condition. They hold still while that row is locked.

// fundsLeft is what the account has neither reserved nor leased.
const fundsLeft = "(account.balance + account.credit_limit - account.reserved)"

// silentFor is how long a node must be silent until its seats and calls stop counting toward limits. Its money stays reserved.
const silentFor = 30 * time.Second

// heard is the further condition that a run of a node has neither stopped nor fallen silent.
func heard(node, incarnation string) string {
	return fmt.Sprintf(` AND NOT EXISTS (SELECT 1 FROM node_run AS run WHERE run.node = %s AND run.incarnation = %s
		AND (run.stopped_at <> 0 OR run.heartbeat_at < %d))`, node, incarnation, micros(fault.Clock().Now().Add(-silentFor)))
}

// ofLiveStay and ofLiveLease are that condition for a row of participant, and of lease.
func ofLiveStay() string  { return heard("participant.ingress_node", "participant.incarnation") }
func ofLiveLease() string { return heard("lease.node", "lease.incarnation") }

// seatsTaken counts those who are in the account's conferences, or are being called into one.
func seatsTaken(leases string) string {
	return `((SELECT COUNT(*) FROM participant WHERE account_id = account.id AND left_at = 0
		AND (service = 'conferencing' OR called_out = 1 AND EXISTS (SELECT 1 FROM room WHERE room.id = participant.room_id))` +
		ofLiveStay() + ") + " + leased("seats", leases+ofLiveLease()) + ")"
}

// isExtra is store.Service.Extra for a row of participant or xdr.
const isExtra = "(service IN ('video', 'transcription'))"

const openStays = "participant WHERE account_id = account.id AND left_at = 0"

// extrasTaken counts the open stays of an extra service, which is an SQL expression.
func extrasTaken(service string) string {
	return "(SELECT COUNT(*) FROM " + openStays + " AND service = " + service + ofLiveStay() + ")"
}

// headroom is the part of fundsLeft that extra services must leave to the calls.
func headroom() string {
	return fmt.Sprintf("%d * %s", store.ExtraHeadroomMinutes, sumOf("rate_per_minute", openStays+" AND NOT "+isExtra))
}

const openCalls = openStays + " AND called_out = 1"

// callsTaken counts the account's calls to the outside.
func callsTaken(leases string) string {
	return "((SELECT COUNT(*) FROM " + openCalls + ofLiveStay() + ") + " + leased("calls", leases+ofLiveLease()) + ")"
}

// spendTaken is what these calls have reserved, and what the ended ones have cost today.
func spendTaken(leases string) string {
	return "(" + spendHeld(leases) + " + " + spentOn(today()) + ")"
}

// spendHeld is what running calls and leases hold of the daily limit. A call counts for the day on which it ends.
func spendHeld(leases string) string {
	return "(" + sumOf("reserved - reserved_conferencing", openCalls+ofLiveStay()) + " + " + leased("spend", leases+ofLiveLease()) + ")"
}

func spentOn(day int64) string {
	return sumOf("spent", fmt.Sprintf("call_spending WHERE account_id = account.id AND day = %d", day))
}

func today() int64 { return dayOf(fault.Clock().Now()) }

func leased(column, leases string) string {
	if fault.Planted(fault.LeaseUncounted) {
		leases = "FALSE"
	}
	return sumOf(column, "lease WHERE account_id = account.id AND "+leases)
}

// sumOf is cast, for PostgreSQL adds integers up to a NUMERIC.
func sumOf(column, from string) string {
	return "(SELECT CAST(COALESCE(SUM(" + column + "), 0) AS BIGINT) FROM " + from + ")"
}
