package alarms

import (
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
)

// uncopiedTooLong leaves time to replace the copies of a node that has failed.
const uncopiedTooLong = 30 * time.Minute

// recordings reports segments that a failure of this node's disk would destroy, and a bucket that takes or deletes none.
func (a *alarms) recordings(n v1.NodeDetail) {
	r, name := n.Recordings, n.Node.Node
	cause := ""
	if r.LastError != "" {
		cause = " The last error: " + r.LastError
	}
	if lasts(r.SingleCopySeconds) {
		a.add(false, n.Site, name, time.Time{},
			fmt.Sprintf("Node %s has the only available copy of %d recording segments.", name, r.SingleCopy),
			"Check that another node is up and has free disk space, and that recording-copy-rate is high enough."+cause)
	}
	if lasts(r.BucketFailingSeconds) {
		a.add(false, n.Site, name, time.Time{},
			fmt.Sprintf("Node %s cannot upload %d recording segments to the bucket.", name, r.AwaitingUpload),
			"Run conclave doctor on that node."+cause)
	}
	if r.Undeleted > 0 {
		a.add(false, n.Site, name, time.Time{},
			fmt.Sprintf("Node %s cannot delete %d removed recordings from the bucket.", name, r.Undeleted),
			"Check the bucket's holds and policy; the node retries every 5 minutes. The last error: "+r.DeletionError)
	}
}

func lasts(seconds float64) bool { return seconds >= uncopiedTooLong.Seconds() }
