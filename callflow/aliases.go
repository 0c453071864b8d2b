package callflow

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/mediastats"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/program"
	"github.com/conclave-voice/conclave/store"
)

// Types that the packages of the call core define. New code uses those packages.
type (
	Catalogue = directory.Catalogue
	Custody   = call.Custody
	Traces    = call.Traces

	Claims      = mediastats.Claims
	Direction   = mediastats.Direction
	Grade       = mediastats.Grade
	Grades      = mediastats.Grades
	MediaReport = mediastats.Report
	Quality     = mediastats.Quality

	Handover    = focus.Handover
	Handovers   = focus.Handovers
	Reservation = focus.Reservation
	Reserved    = focus.Reserved
	Origin      = member.Origin

	Connection = outbound.Connection
	Invitation = outbound.Invitation
	Reroute    = outbound.Reroute
	Ringing    = outbound.Ringing
	Rung       = outbound.Rung
	Trunks     = outbound.Trunks

	Steering = program.Steering
)

// Callbacks is the same as the Phones of package app/callback.
type Callbacks interface {
	CallbackPhone(ctx context.Context, s store.Scope, number string) (store.CallbackPhone, error)
}

// Errors that the packages of the call core define.
var (
	ErrNoSuchCaller = focus.ErrNoSuchCaller
	ErrTaken        = focus.ErrTaken

	ErrClosed    = outbound.ErrClosed
	ErrEmergency = outbound.ErrEmergency
	ErrNodeBusy  = outbound.ErrNodeBusy
	ErrNoRoute   = outbound.ErrNoRoute
	ErrUnsure    = outbound.ErrUnsure
)

// NodeName is focus.NodeName.
func NodeName(node store.Place) string { return focus.NodeName(node) }
