package signaling

import "strings"

// maxIDPart bounds each part of a DialogID in bytes, because nodes copy it to one another and peers choose its length.
const maxIDPart = 256

// DialogID identifies a dialog as this endpoint sees it (RFC 3261 section 12). A tag is empty until its side has chosen it. A part of
// more than 256 bytes is cut.
type DialogID struct{ CallID, LocalTag, RemoteTag string }

func newDialogID(callID, localTag, remoteTag string) DialogID {
	part := func(text string) string { return strings.Clone(text[:min(len(text), maxIDPart)]) }
	return DialogID{part(callID), part(localTag), part(remoteTag)}
}

// DialogID identifies the dialog.
func (s DialogState) DialogID() DialogID { return newDialogID(s.CallID, s.LocalTag, s.RemoteTag) }

// DialogID identifies the dialog that a response to the INVITE begins.
func (in *Invite) DialogID() DialogID {
	return newDialogID(in.tx.callID, in.localTag, in.tx.from.param("tag"))
}

// DialogID identifies the early dialog or, if there is none yet, our half of it.
func (p PendingInvite) DialogID() DialogID {
	if p.Dialog != nil {
		return p.Dialog.DialogID()
	}
	for _, h := range p.Headers {
		if fieldKey(h.Name) != "from" {
			continue
		}
		if from, err := parseAddress(h.Value); err == nil {
			return newDialogID(p.CallID, from.param("tag"), "")
		}
	}
	return newDialogID(p.CallID, "", "")
}
