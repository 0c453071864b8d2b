package journal

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// errBehind means that the query was not sent, because its prerequisites are still queued.
var errBehind = errors.New("the room's earlier records have not reached the database yet")

// errAhead: the store does not know the stay's conference, which another node hosts, and
// has in its journal.
var errAhead = errors.New("the conference has not reached the database yet")

// direct queries the store once the preceding records are delivered. If the store is unavailable, store.Answered is false for the error.
func (j *Journal) direct(ctx context.Context, key string, ask func(context.Context) error) error {
	return j.behind(ctx, j.ahead, key, ask)
}

// report returns when a record is on disk or, if the log refuses it, in the store, after all pending records of its key. "On the disk"
// below means either.
func (j *Journal) report(ctx context.Context, essential bool, key string, b body) error {
	appendErr := j.append(ctx, essential, record{Key: key, body: b})
	if appendErr == nil || errors.Is(appendErr, store.ErrInvalid) {
		return appendErr
	}
	deliver := j.retaining(key, b, func(ctx context.Context) error { return b.deliver(ctx, j.store) })
	if err := j.behind(ctx, j.pending, key, deliver); err != nil {
		return errors.Join(appendErr, err)
	}
	return nil
}

// reportAll reports records that are not essential, by one fsync. If the log does not take them, each is reported by itself, so
// that one which the store refuses takes no other with it.
func (j *Journal) reportAll(ctx context.Context, records []record) (refused error) {
	if j.append(ctx, false, records...) == nil {
		return nil
	}
	for _, r := range records {
		err := j.report(ctx, false, r.Key, r.body)
		if !store.Answered(err) {
			return err
		}
		refused = errors.Join(refused, err)
	}
	return refused
}

// behind runs a query after a key's queued records are delivered. That wait does not count against the store.
func (j *Journal) behind(ctx context.Context, waits tally, key string, ask func(context.Context) error) error {
	behind := false
	err := j.guard.Do(ctx, func(ctx context.Context) error {
		behind = j.flushed(ctx, waits, key) != nil
		return nil
	})
	switch {
	case err != nil:
		return err
	case behind:
		return errBehind
	}
	return j.guard.Do(ctx, ask)
}

// keyOf returns the key of a running conference or stay, or fallback.
func (j *Journal) keyOf(id, fallback string) string {
	j.mu.Lock()
	defer j.mu.Unlock()
	if key, ok := j.rooms[id]; ok {
		return key
	}
	return fallback
}

func (j *Journal) keep(id, key string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.rooms[id] = key
}

func (j *Journal) keepStay(p store.Participant) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.rooms[string(p.ID)], j.payers[p.ID] = roomKey(p.RoomID), p.AccountID
}

func (j *Journal) payerOf(id store.ParticipantID) store.AccountID {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.payers[id]
}

func (j *Journal) forget(id string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	delete(j.payers, store.ParticipantID(id))
	delete(j.rooms, id)
}

// OpenConference calls the store's method. If Config.Deferred applies or the store does not answer, it opens the conference on this node's
// authority, and Config.Superseded is called if that was wrong. It also does so if ctx ends before the response, because the store may
// have opened the conference, which must then be closed.
func (j *Journal) OpenConference(ctx context.Context, c store.Conference) error {
	if err := c.Validate(); err != nil {
		return fmt.Errorf("open conference: %w", err)
	}
	key := roomKey(c.RoomID)
	if j.config.Deferred != nil && j.config.Deferred(c) && j.append(ctx, true, record{Key: key, body: &conferenceOpened{c}}) == nil {
		j.keep(string(c.ID), key)
		return nil
	}
	asked := false
	err := j.direct(ctx, key, j.retaining(key, &conferenceOpened{c}, func(ctx context.Context) error {
		asked = true
		return j.store.OpenConference(ctx, c)
	}))
	if !store.Answered(err) && (asked || ctx.Err() == nil) {
		err = j.append(ctx, true, record{Key: key, body: &conferenceOpened{c}})
	}
	if err == nil {
		j.keep(string(c.ID), key)
	}
	return err
}

// CloseConference returns when the end is on the disk.
func (j *Journal) CloseConference(ctx context.Context, id store.ConferenceID, at time.Time, reason string) error {
	return j.report(ctx, true, j.keyOf(string(id), conferenceKey(id)), &conferenceClosed{ID: id, At: at, Reason: reason})
}

// AppendConferenceEvents returns when the events, of any conferences, are on the disk.
func (j *Journal) AppendConferenceEvents(ctx context.Context, events []store.ConferenceEvent) error {
	var records []record
	of := map[store.ConferenceID]*conferenceEvents{}
	for _, e := range events {
		if err := e.Validate(); err != nil {
			return fmt.Errorf("record conference events: %w", err)
		}
		id := e.ConferenceID
		if of[id] == nil {
			of[id] = &conferenceEvents{}
			records = append(records, record{Key: j.keyOf(string(id), conferenceKey(id)), body: of[id]})
		}
		of[id].Events = append(of[id].Events, e)
	}
	if len(records) == 0 {
		return nil
	}
	return j.reportAll(ctx, records)
}

// SetParticipantRole returns when the change is on the disk.
func (j *Journal) SetParticipantRole(ctx context.Context, id store.ParticipantID, r store.Role, owner bool) error {
	return j.report(ctx, false, j.keyOf(string(id), "participant/"+string(id)), &roleChanged{ID: id, Role: r, Owner: owner})
}

// MoveStay returns when the move is on the disk.
func (j *Journal) MoveStay(ctx context.Context, m store.Move) error {
	return j.report(ctx, false, j.keyOf(string(m.ID), "participant/"+string(m.ID)), (*participantMoved)(&m))
}

// PutCall returns when the call is on the disk.
func (j *Journal) PutCall(ctx context.Context, c store.Call) error {
	if err := c.Validate(); err != nil {
		return fmt.Errorf("record call: %w", err)
	}
	return j.report(ctx, false, callKey(c.ID), &callPut{c})
}

// PutTrace is PutCall and AppendCallSteps as one write, so that the store gets them together.
func (j *Journal) PutTrace(ctx context.Context, c store.Call, steps []store.CallStep) error {
	if len(steps) == 0 {
		return j.PutCall(ctx, c)
	}
	if err := (store.Batch{Calls: []store.Call{c}, Steps: steps}).Validate(); err != nil {
		return fmt.Errorf("record call: %w", err)
	}
	key := callKey(c.ID)
	return j.reportAll(ctx, []record{{Key: key, body: &callPut{c}}, {Key: key, body: &callSteps{steps}}})
}

// AppendCallSteps returns when the steps, all of one call, are on the disk.
func (j *Journal) AppendCallSteps(ctx context.Context, steps []store.CallStep) error {
	for _, s := range steps {
		if err := s.Validate(); err != nil {
			return fmt.Errorf("record call steps: %w", err)
		}
	}
	if len(steps) == 0 {
		return nil
	}
	return j.report(ctx, false, callKey(steps[0].CallID), &callSteps{steps})
}

// BeginStay queries the store. If store.Answered is false for the error, the stay may or may not have begun. Such an error also results if
// neither the store nor p.Opened knows another node's conference.
func (j *Journal) BeginStay(ctx context.Context, p store.Participant, amount money.Amount) error {
	err := j.begin(ctx, p, amount, p.Opened == nil, func(ctx context.Context) error { return j.store.BeginStay(ctx, p, amount) })
	if errors.Is(err, store.ErrNotFound) && j.keyOf(string(p.ConferenceID), "") == "" {
		return fmt.Errorf("%w: %v", errAhead, err) // not with %w: it is no answer
	}
	return err
}

// BeginCall queries the store, as BeginStay does.
func (j *Journal) BeginCall(ctx context.Context, p store.Participant, amount money.Amount, limits store.CallLimits) error {
	return j.begin(ctx, p, amount, false, func(ctx context.Context) error { return j.store.BeginCall(ctx, p, amount, limits) })
}

// begin asks the store to begin a stay; in order, after the records of its room that it may depend on.
func (j *Journal) begin(ctx context.Context, p store.Participant, amount money.Amount, inOrder bool, ask func(context.Context) error) (err error) {
	key, asked := roomKey(p.RoomID), false
	asking := j.confirming(j.retaining(key, &stayRecorded{p, amount, amount}, func(ctx context.Context) error { asked = true; return ask(ctx) }))
	if inOrder {
		err = j.direct(ctx, key, asking)
	} else {
		err = j.guard.Contend(ctx, p.AccountID, asking)
	}
	if err == nil {
		j.keepStay(p)
	}
	if !asked && !store.Answered(err) {
		return fmt.Errorf("%w: %w", store.ErrNotAsked, err)
	}
	return err
}

// NotifyCallLimit writes directly to the store, because a late event is useless.
func (j *Journal) NotifyCallLimit(ctx context.Context, customer store.CustomerID, l store.CallLimit, at time.Time) error {
	return j.guard.Do(ctx, func(ctx context.Context) error { return j.store.NotifyCallLimit(ctx, customer, l, at) })
}

// ExtendReservation queries the store, as BeginStay does, and retries if the stay was still in the journal.
func (j *Journal) ExtendReservation(ctx context.Context, id store.ParticipantID, total money.Amount) error {
	return j.extend(ctx, &reservationRaised{ID: id, Total: total}, func(ctx context.Context) error {
		return j.store.ExtendReservation(ctx, id, total)
	})
}

// ExtendCalledStay queries the store, as ExtendReservation does.
func (j *Journal) ExtendCalledStay(ctx context.Context, id store.ParticipantID, total, conferencing money.Amount) error {
	return j.extend(ctx, &reservationRaised{id, total, &conferencing}, func(ctx context.Context) error {
		return j.store.ExtendCalledStay(ctx, id, total, conferencing)
	})
}

func (j *Journal) extend(ctx context.Context, r *reservationRaised, ask func(context.Context) error) error {
	key := j.keyOf(string(r.ID), "participant/"+string(r.ID))
	ask = j.retaining(key, r, ask)
	if err := j.guard.Contend(ctx, j.payerOf(r.ID), ask); !errors.Is(err, store.ErrNotFound) {
		return err
	}
	return j.direct(ctx, key, j.confirming(ask))
}

// RecordStay records that a stay was promised total, of which the store has reserved known.
// It returns when that is on the disk. A stay that begins leaves the last
// eighth of the log to those that have begun, and have to be settled.
func (j *Journal) RecordStay(ctx context.Context, p store.Participant, total, known money.Amount) error {
	if err := errors.Join(store.ValidateStay(p), store.ValidateReservation(total)); err != nil {
		return fmt.Errorf("record a stay: %w", err)
	}
	key := roomKey(p.RoomID)
	begun := j.keyOf(string(p.ID), "") != ""
	j.keepStay(p)
	err := j.append(ctx, begun, record{Key: key, body: &stayRecorded{p, total, known}})
	if err != nil && !begun {
		j.forget(string(p.ID))
	}
	return err
}

// TakeStay returns when the stay's new ingress is on the disk.
func (j *Journal) TakeStay(ctx context.Context, p store.Participant, total money.Amount) error {
	if err := errors.Join(store.ValidateStay(p), store.ValidateReservation(total)); err != nil {
		return fmt.Errorf("take a stay over: %w", err)
	}
	key := roomKey(p.RoomID)
	j.keepStay(p)
	return j.report(ctx, true, key, &stayTaken{p, total})
}

// SettleStay returns true once the record is on disk, without knowing whether it is the first. If the append fails, it writes directly to
// the store.
func (j *Journal) SettleStay(ctx context.Context, x store.XDR) (settled bool, err error) {
	if err := store.ValidateXDR(x); err != nil {
		return false, fmt.Errorf("settle a stay: %w", err)
	}
	key := j.keyOf(string(x.ID), roomKey(x.RoomID))
	appendErr := j.append(ctx, true, record{Key: key, body: &staySettled{x}})
	if appendErr == nil {
		j.copyCharge(&staySettled{x})
		return true, nil
	}
	err = j.direct(ctx, key, func(ctx context.Context) error {
		settled, err = j.Direct().SettleStay(ctx, x)
		return err
	})
	if err != nil {
		return false, errors.Join(appendErr, err)
	}
	j.logger.Error("journal write failed, but the record is in the database", "participant", x.ID, "error", appendErr)
	j.forget(string(x.ID))
	if j.config.Settled != nil {
		j.config.Settled(x.ID)
	}
	return settled, nil
}

// XDR queries the store.
func (j *Journal) XDR(ctx context.Context, sc store.Scope, id store.ParticipantID) (x store.XDR, err error) {
	err = j.direct(ctx, j.keyOf(string(id), "participant/"+string(id)), func(ctx context.Context) error {
		x, err = j.store.XDR(ctx, sc, id)
		return err
	})
	return x, err
}

// RefuseStay returns when the refusal is on the disk.
func (j *Journal) RefuseStay(ctx context.Context, p store.Participant) error {
	if err := store.ValidateStay(p); err != nil {
		return fmt.Errorf("refuse a stay: %w", err)
	}
	return j.report(ctx, true, roomKey(p.RoomID), &stayRefused{p})
}

// StartRun, Heartbeat and StopRun return when that is on the disk, so that the next run
// knows how long this one was alive, whether or not the store was there.
func (j *Journal) StartRun(ctx context.Context, r store.NodeRun) error {
	if err := r.Validate(); err != nil {
		return fmt.Errorf("record the start of a node: %w", err)
	}
	r.Steady = store.Steady(j.clock.Now())
	return j.report(ctx, true, runKey(r.Node), &runStarted{r})
}

// Heartbeat takes the time as it was read: UTC would strip it of its monotonic reading.
func (j *Journal) Heartbeat(ctx context.Context, node string, incarnation int64, at time.Time) error {
	return j.report(ctx, true, runKey(node), &runBeat{node, incarnation, at.UTC(), store.Steady(at)})
}

func (j *Journal) StopRun(ctx context.Context, node string, incarnation int64, at time.Time) error {
	return j.report(ctx, true, runKey(node), &runStopped{node, incarnation, at})
}

// PutRecording and PutSegment return when that is on the disk.
func (j *Journal) PutRecording(ctx context.Context, r store.Recording) error {
	if err := r.Validate(); err != nil {
		return fmt.Errorf("record a recording: %w", err)
	}
	return j.report(ctx, false, recordingKey(r.ID), &recordingPut{r})
}

func (j *Journal) PutSegment(ctx context.Context, s store.RecordingSegment) error {
	if err := s.Validate(); err != nil {
		return fmt.Errorf("record a segment of a recording: %w", err)
	}
	return j.report(ctx, false, recordingKey(s.RecordingID), &segmentPut{s})
}

// AppendTranscript returns when the line is on the disk.
func (j *Journal) AppendTranscript(ctx context.Context, l store.SpokenLine) error {
	if err := l.Validate(); err != nil {
		return fmt.Errorf("record a line of a transcript: %w", err)
	}
	return j.report(ctx, false, transcriptKey(l.Transcript.ID), new(lineSpoken(l)))
}

// PutTrailEntry returns when the entry is on the disk.
func (j *Journal) PutTrailEntry(ctx context.Context, e store.TrailEntry) error {
	if err := e.Validate(); err != nil {
		return fmt.Errorf("audit trail: %w", err)
	}
	return j.report(ctx, false, trailKey(e.ID), &trailEntered{e})
}
