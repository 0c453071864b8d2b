package certs

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"
)

func TestRenewalKeepsNewerSharedKeys(t *testing.T) {
	for name, test := range map[string]struct {
		copied           []string
		restart, deleted bool
	}{
		"while the node runs":     {copied: []string{gossipFile, handoverFile}},
		"one file so far":         {copied: []string{handoverFile}},
		"while it is stopped":     {copied: []string{gossipFile, handoverFile}, restart: true},
		"without the second copy": {copied: []string{gossipFile, handoverFile}, deleted: true},
	} {
		t.Run(name, func(t *testing.T) {
			check := func(errs ...error) {
				t.Helper()
				if err := errors.Join(errs...); err != nil {
					t.Fatal(err)
				}
			}
			c := newCluster(t, "test")
			b, renewed := c.node("x", "x1"), filepath.Join(c.dir, "renewed")
			rotated := Secrets{Gossip: [][]byte{NewSecret()}, Handover: [][]byte{NewSecret()}, Since: b.Secrets().Since.Add(time.Second)}
			expiry := b.Expiry()
			check(b.SetSecrets(rotated), Add(c.authority(), renewed, b.Identity(), c.now.Add(time.Minute)))
			for _, file := range append(test.copied, certFile, keyFile) {
				check(os.Rename(filepath.Join(renewed, file), filepath.Join(b.dir, file)))
				if test.deleted {
					check(os.RemoveAll(filepath.Join(b.dir, file+latestSuffix)))
				}
			}
			if test.restart {
				var err error
				b, err = Open(b.dir)
				check(err)
				if !reflect.DeepEqual(b.Secrets(), rotated) {
					t.Error("the node starts with the older keys")
				}
			}
			if err := b.Reload(); !errors.Is(err, ErrOlderSecrets) {
				t.Errorf("the older keys are reported as %v", err)
			}
			if !reflect.DeepEqual(b.Secrets(), rotated) || !b.Expiry().After(expiry) {
				t.Errorf("keys since %v, certificate until %v; want the rotated keys and the new certificate", b.Secrets().Since, b.Expiry())
			}
			check(b.Reload()) // the files are restored
		})
	}
}
