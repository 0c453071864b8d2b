package radius

import (
	"testing"
	"time"

	"layeh.com/radius/rfc2866"

	"github.com/conclave-voice/conclave/store"
)

const (
	begins = rfc2866.AcctStatusType_Value_Start
	goesOn = rfc2866.AcctStatusType_Value_InterimUpdate
	ends   = rfc2866.AcctStatusType_Value_Stop
)

func waiting(seq uint64, id store.ParticipantID, status rfc2866.AcctStatusType) item {
	return item{seq, newRecord(status, noon, stay(id))}
}

// sends fails unless the next record has the number want; 0 expects none.
func sends(t *testing.T, q *queue, at time.Time, want uint64) *lane {
	t.Helper()
	l, _ := q.next(at)
	var got uint64
	if l != nil {
		got = l.items[0].seq
	}
	if got != want {
		t.Fatalf("record %d is sent, want %d", got, want)
	}
	return l
}

func TestRecordsOfStayKeepTheirOrder(t *testing.T) {
	q := newQueue()
	q.add(waiting(1, "a", begins))
	q.add(waiting(2, "a", goesOn))
	q.add(waiting(3, "b", begins))
	if old := q.add(waiting(4, "a", goesOn)); old != 2 {
		t.Errorf("a new update takes the place of %d, want 2", old)
	}
	a := sends(t, q, noon, 1)
	b := sends(t, q, noon, 3)
	sends(t, q, noon, 0) // the others follow these
	q.over(a)
	a = sends(t, q, noon, 4)
	if old := q.add(waiting(5, "a", ends)); old != 0 {
		t.Errorf("the end takes the place of %d, which is under way", old)
	}
	q.over(b)
	q.over(a)
	q.over(sends(t, q, noon, 5))
	if len(q.lanes)+len(q.order)+q.held+q.underWay != 0 {
		t.Errorf("something is left: %+v", q)
	}
}

func TestNothingIsSentToUnavailableServers(t *testing.T) {
	q := newQueue()
	q.add(waiting(1, "a", ends))
	q.add(waiting(2, "b", ends))
	q.failed(sends(t, q, noon, 1), noon)
	sends(t, q, noon, 0)
	b := sends(t, q, noon.Add(time.Second), 2) // behind the others
	sends(t, q, noon.Add(time.Second), 0)      // one at a time
	q.failed(b, noon.Add(time.Second))
	sends(t, q, noon.Add(2*time.Second), 0)
	q.hurry()
	q.over(sends(t, q, noon.Add(2*time.Second), 1))
	sends(t, q, noon.Add(2*time.Second), 2)
}

func TestIgnoredRecordIsGivenUpLate(t *testing.T) {
	q := newQueue()
	q.add(waiting(1, "ignored", ends))
	now, tries := noon, 0
	for seq := uint64(2); ; seq++ {
		l, wake := q.next(now)
		if l == nil {
			now = wake
			continue
		}
		q.add(waiting(seq, "other", ends))
		q.over(sends(t, q, now, seq)) // which the servers take
		tries++
		if q.failed(l, now) {
			q.drop(l)
			break
		}
	}
	if after := now.Sub(noon); after < wantedFor || after > wantedFor+laneMost || tries < maxStrikes {
		t.Errorf("given up after %v and %d attempts", after, tries)
	}
	if len(q.lanes)+len(q.order)+q.held+q.underWay != 0 {
		t.Errorf("something is left: %+v", q)
	}
}
