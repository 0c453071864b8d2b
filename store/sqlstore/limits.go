package sqlstore

import (
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// These SQL expressions count what the row "account" has in use of its limits: by open stays, and by the leases that
// meet a condition. They hold still while that row is locked.

// fundsLeft is the account's funds that are neither reserved nor leased.
const fundsLeft = "(account.balance + account.credit_limit - account.reserved)"

// silentFor is how long a node must be silent until its seats and calls stop counting toward limits. Its money stays reserved.
const silentFor = 30 * time.Second

// usage counts for the run of a node that asks for more. It leaves out the runs that have stopped or fallen silent, but never
// that one, whose heartbeats may only be late.
type usage struct {
	asker string // a condition for the row "run"
}

// usageFor takes SQL expressions.
func usageFor(node, incarnation string) usage {
	return usage{"run.node = " + node + " AND run.incarnation = " + incarnation}
}

// totalUsage includes silent nodes. It is the basis of offline credit, which cannot tell them from nodes without a database.
var totalUsage = usage{"TRUE"}

func (u usage) heard(node, incarnation string) string {
	return fmt.Sprintf(` AND NOT EXISTS (SELECT 1 FROM node_run AS run WHERE run.node = %s AND run.incarnation = %s
		AND (run.stopped_at <> 0 OR run.heartbeat_at < %d AND NOT (%s)))`,
		node, incarnation, micros(fault.Clock().Now().Add(-silentFor)), u.asker)
}

// stays and leases are further conditions for a row of participant, and of lease.
func (u usage) stays() string  { return u.heard("participant.ingress_node", "participant.incarnation") }
func (u usage) leases() string { return u.heard("lease.node", "lease.incarnation") }

// seats counts the participants in the account's conferences, including pending dial-outs.
func (u usage) seats(leases string) string {
	return `((SELECT COUNT(*) FROM participant WHERE account_id = account.id AND left_at = 0
		AND (service = 'conferencing' OR called_out = 1 AND EXISTS (SELECT 1 FROM room WHERE room.id = participant.room_id))` +
		u.stays() + ") + " + leased("seats", leases+u.leases()) + ")"
}

// isExtra is store.Service.Extra for a row of participant or xdr.
const isExtra = "(service IN ('video', 'transcription'))"

const openStays = "participant WHERE account_id = account.id AND left_at = 0"

// extras counts the open stays of an extra service, which is an SQL expression.
func (u usage) extras(service string) string {
	return "(SELECT COUNT(*) FROM " + openStays + " AND service = " + service + u.stays() + ")"
}

// headroom is the part of fundsLeft that extra services must leave to the calls.
func headroom() string {
	return fmt.Sprintf("%d * %s", store.ExtraHeadroomMinutes, sumOf("rate_per_minute", openStays+" AND NOT "+isExtra))
}

const openCalls = openStays + " AND called_out = 1"

// calls counts the account's calls to the outside.
func (u usage) calls(leases string) string {
	return "((SELECT COUNT(*) FROM " + openCalls + u.stays() + ") + " + leased("calls", leases+u.leases()) + ")"
}

// spend sums the reservations of these calls and today's cost of the ended ones.
func (u usage) spend(leases string) string {
	return "(" + u.spendHeld(leases) + " + " + spentOn(today()) + ")"
}

// spendHeld is the part of the daily limit held by running calls and leases. A call counts for the day on which it ends.
func (u usage) spendHeld(leases string) string {
	return "(" + sumOf("reserved - reserved_conferencing", openCalls+u.stays()) + " + " + leased("spend", leases+u.leases()) + ")"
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

// sumOf casts, because PostgreSQL sums integers to a NUMERIC.
func sumOf(column, from string) string {
	return "(SELECT CAST(COALESCE(SUM(" + column + "), 0) AS BIGINT) FROM " + from + ")"
}
