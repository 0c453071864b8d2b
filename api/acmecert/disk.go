package acmecert

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"path/filepath"

	"github.com/conclave-voice/conclave/store/durable"
)

// kept is what a node has on its disk.
type kept struct {
	current bundle
	// replaced are the earlier certificates until they expire, because a key rotation exposes them too.
	replaced []bundle

	Accounts     []account `json:"accounts"` // that this node has not seen deactivated
	Deactivation pause     `json:"deactivation"`
	Revocation   pause     `json:"revocation"`
}

func (d Domain) file() string { return filepath.Join(d.DataDir, "domain-certificate.json") }

// replacedItem names the nth replaced certificate on disk, and cleanupItem the exported fields of kept.
func (d Domain) replacedItem(n int) string { return fmt.Sprintf("replaced %s, %d", d.item(), n) }
func (d Domain) cleanupItem() string       { return "cleanup at " + d.Directory }

// Saved returns the certificate on the node's disk, or nil.
func (d Domain) Saved() *tls.Certificate { return d.load().current.pair }

// load treats a damaged file as missing, because the database or the CA replaces it.
func (d Domain) load() (k kept) {
	saved, _ := durable.ReadJSON[map[string]string](d.file())
	_ = json.Unmarshal([]byte(saved[d.cleanupItem()]), &k)
	k.current, _ = d.parse([]byte(saved[d.item()]))
	for n := range len(saved) {
		if b, err := d.parse([]byte(saved[d.replacedItem(n)])); err == nil {
			k.replaced = append(k.replaced, b)
		}
	}
	return k
}

// save writes one file, so that no crash leaves the new certificate without the key that revokes the old one.
func (d Domain) save(k kept) error {
	cleanup, err := json.Marshal(k)
	if err != nil {
		return err
	}
	items := map[string]string{d.item(): string(k.current.pem), d.cleanupItem(): string(cleanup)}
	for n, b := range k.replaced {
		items[d.replacedItem(n)] = string(b.pem)
	}
	return durable.WriteJSON(d.file(), items)
}
