package alarms

import (
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
)

func TestRecordingAlarms(t *testing.T) {
	for _, c := range []struct {
		storage v1.RecordingStorage
		want    string
	}{
		{v1.RecordingStorage{SingleCopy: 3}, ""}, // a node that is alone
		{v1.RecordingStorage{SingleCopy: 3, SingleCopySeconds: 1799, BucketFailingSeconds: 1799}, ""},
		{v1.RecordingStorage{SingleCopy: 3, SingleCopySeconds: 1800, LastError: "no disk space"}, "only available copy of 3 recording segments"},
		{v1.RecordingStorage{AwaitingUpload: 2, BucketFailingSeconds: 1800, LastError: "denied"}, "cannot upload 2 recording segments"},
		{v1.RecordingStorage{Undeleted: 2, DeletionError: "denied"}, "cannot delete 2 removed recordings"},
	} {
		got := Of([]v1.SiteDetail{siteWith("munich", v1.NodeStatus{Store: "ok", Recordings: c.storage})})
		raised := len(got) == 1 && strings.Contains(got[0].What, c.want) && strings.Contains(got[0].Do, c.storage.LastError)
		if c.want == "" && len(got) > 0 || c.want != "" && !raised {
			t.Errorf("%+v: %+v, want %q", c.storage, got, c.want)
		}
	}
}
