package revision

import (
	"slices"

	"github.com/conclave-voice/conclave/store"
)

// devicesColumn has all devices of a SIP user.
const devicesColumn = "devices"

// revocations is a change of that column. Its removals and new credentials are replayed device by device, because otherwise a later
// edit of any other device would be a conflict, and leave a stolen phone's credential valid.
type revocations struct{ before, after store.Devices }

func devicesIn(value any) store.Devices {
	text, _ := value.(string)
	return store.Devices(text)
}

// revokeDevices returns a copy of a row without the credentials that a change has revoked. The removal of a user revokes all.
func (l Layout) revokeDevices(c Change, row Row) Row {
	row = slices.Clone(row)
	i := slices.Index(l.Columns, devicesColumn)
	if i < 0 {
		return row
	}
	r := revocations{before: devicesIn(c.Before[i])}
	if c.After != nil {
		r.after = devicesIn(c.After[i])
	}
	if r.before != r.after {
		row[i] = string(r.apply(devicesIn(row[i])))
	}
	return row
}

// apply leaves a device alone that has got another credential since.
func (r revocations) apply(current store.Devices) store.Devices {
	var next []store.Device
	before, after := r.before.List(), r.after.List()
	for _, d := range current.List() {
		if slices.ContainsFunc(before, func(old store.Device) bool { return old.ID == d.ID && old.Credential.Tag == d.Credential.Tag }) {
			i := slices.IndexFunc(after, func(kept store.Device) bool { return kept.ID == d.ID })
			if i < 0 {
				continue
			}
			d.Credential = after[i].Credential
		}
		next = append(next, d)
	}
	return store.DevicesOf(next)
}
