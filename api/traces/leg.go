package traces

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/callflow/pbx"
	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// legView returns a leg as a reader may see it, without its charges.
func legView(reader store.Scope, leg store.TracedLeg) v1.CallLeg {
	v := v1.CallLeg{Call: CallView(ShownCall(reader, leg.Call)), Kind: kindOf(leg), Steps: stepsOf(reader, leg)}
	reception := mediastats.ReceptionIn(leg.Steps)
	v.Audio = audioView(reception)
	if !hidesPeer(reader, leg.Call) && v.Kind != v1.LegInternal && (reader.CustomerID == "" || v.Kind != v1.LegCarrier) {
		v.Audio.Local, v.Audio.Signalled, v.Audio.Source = address(reception.Local), address(reception.Signalled), address(reception.Source)
		v.Dialogs = dialogsOf(leg)
	}
	for _, d := range v.Dialogs {
		v.Carrier = d.Carrier
	}
	v.Party = partyOf(v)
	return v
}

// stepsOf puts a timed step into its place, with the number of the step that follows it.
func stepsOf(reader store.Scope, leg store.TracedLeg) []v1.CallStep {
	steps := []v1.CallStep{}
	for _, s := range leg.Steps {
		if !IsForPeople(s) {
			continue
		}
		v := v1.CallStep{Seq: s.Seq, At: s.At, Step: s.Step, Outcome: s.Outcome, Detail: ShownDetail(reader, leg.Call, s)}
		place := len(steps)
		for s.IsTimed() && place > 0 && (steps[place-1].At.After(s.At) || steps[place-1].Step == "end") {
			place--
			v.Seq = steps[place].Seq
		}
		steps = slices.Insert(steps, place, v)
	}
	return steps
}

func kindOf(leg store.TracedLeg) string {
	has := func(steps ...string) bool {
		return slices.ContainsFunc(leg.Steps, func(s store.CallStep) bool { return slices.Contains(steps, s.Step) })
	}
	isUsers := leg.User != "" && leg.User != store.NoUser
	switch {
	case strings.EqualFold(leg.Transport, signaling.Internal):
		return v1.LegInternal
	case has(pbx.Step):
		return v1.LegPBX
	case leg.FromCarrier || has("carrier", "ims") || isToNumber(leg.Call) && !isUsers:
		return v1.LegCarrier
	case isUsers || has("digest", "telephone"):
		return v1.LegPhone
	case strings.HasPrefix(strings.ToLower(leg.Transport), "ws"):
		return v1.LegBrowser
	}
	return v1.LegHost
}

// remoteOf returns the number or the name of a leg's remote party.
func remoteOf(c v1.Call) string {
	if c.Direction != call.Outbound {
		return cmp.Or(c.From, store.Anonymous)
	}
	if len(c.To) > store.MaxExtension && strings.Trim(c.To, "0123456789") == "" {
		return "+" + c.To
	}
	return cmp.Or(c.To, store.Anonymous)
}

// partyOf begins with an article, so that a sentence may capitalize it.
func partyOf(v v1.CallLeg) string {
	remote := remoteOf(v.Call)
	party := "the caller " + remote
	if v.Direction == call.Outbound {
		party = "the callee " + remote
	}
	switch source, err := netip.ParseAddrPort(v.Source); {
	case v.Kind == v1.LegPhone:
		return "the phone of " + remote
	case v.Kind == v1.LegPBX:
		return "the PBX " + remote
	case v.Kind != v1.LegCarrier:
		return party
	case v.Carrier != "":
		return party + " (carrier " + v.Carrier + ")"
	case err == nil:
		return party + " (carrier at " + source.Addr().String() + ")"
	}
	return party
}

// dialogsOf returns the INVITEs that a leg has sent to its remote party, each with its final response.
func dialogsOf(leg store.TracedLeg) (dialogs []v1.CallDialog) {
	_, messages, _ := ladder.Split(leg.Steps)
	slices.SortStableFunc(messages, func(a, b ladder.Seen) int { return cmp.Compare(a.Micros, b.Micros) })
	for _, m := range messages {
		if m.With.CallID == "" || m.Method != "INVITE" {
			continue
		}
		i := slices.IndexFunc(dialogs, func(d v1.CallDialog) bool { return d.SIPCallID == m.With.CallID })
		if i < 0 {
			dialogs = append(dialogs, v1.CallDialog{SIPCallID: m.With.CallID, Carrier: m.With.Carrier, Address: m.With.Address, Offer: m.Media})
		} else if d := &dialogs[i]; m.Status >= 200 && !m.Sent && d.Status/100 != 2 { // later responses are to re-INVITEs
			d.Status, d.Reason = m.Status, m.Reason
		}
	}
	return dialogs
}

func audioView(r mediastats.Reception) v1.LegAudio {
	direction := func(g mediastats.Grade, packets uint64, rated mediastats.Rating, missing int) v1.AudioDirection {
		d := v1.AudioDirection{Grade: string(g), Packets: packets, JitterMs: rated.JitterMs, RatedSeconds: int(rated.Seconds)}
		if rated.Seconds > 0 {
			d.Score = v1.Score{MOS: rated.MOS, WorstMOS: rated.WorstMOS, Loss: rated.Loss}
		}
		if g == mediastats.Stopped {
			d.MissingSeconds = missing
		}
		return d
	}
	return v1.LegAudio{Codec: r.Codec, Seconds: r.Seconds, RoundTripMs: r.RoundTripMs, Strays: r.Strays,
		Inbound: direction(r.Inbound(), r.Received, r.In, r.Silent), Outbound: direction(r.Outbound(), r.Sent, r.Out, r.Unheard)}
}

func address(a netip.AddrPort) string {
	if !a.IsValid() {
		return ""
	}
	return a.String()
}
