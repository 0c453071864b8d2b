package fax

// maxWait is how many frames a missing packet is waited for.
const maxWait = 15

// reorder passes packets on in their order, as an adapter with a long fixed jitter buffer does.
type reorder struct {
	waiting map[uint16][]byte
	next    uint16
	waited  int
}

func (r *reorder) put(sequence uint16, payload []byte) {
	if r.waiting == nil {
		r.waiting, r.next = map[uint16][]byte{}, sequence
	}
	if int16(sequence-r.next) >= 0 && len(payload) > 0 {
		r.waiting[sequence] = payload
	}
}

// drain is called once in each frame.
func (r *reorder) drain(take func(sequence uint16, payload []byte)) {
	for ; len(r.waiting) > 0; r.next++ {
		if payload, arrived := r.waiting[r.next]; arrived {
			delete(r.waiting, r.next)
			take(r.next, payload)
			r.waited = 0
		} else if r.waited < maxWait {
			r.waited++
			return
		}
	}
}
