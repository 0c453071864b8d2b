package certs

import (
	"bytes"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// ErrRevoked means that a certificate has been revoked by its CA.
var ErrRevoked = errors.New("its certificate is revoked")

// Revocation is one entry of a revocation list: all certificates issued to a node until At, or a single certificate.
type Revocation struct {
	Node   Identity // the node whose certificates are revoked; zero: only the one with Serial
	Serial string   // hexadecimal
	At     time.Time
}

// Lists holds certificate revocation lists (CRLs), at most one for each CA.
type Lists []list

// list is a CA's certificate revocation list (RFC 5280, section 5).
type list struct {
	*x509.RevocationList
	nodes []revokedNode
}

// revokedNode covers all certificates of a node that are valid from Until or earlier. The CA keeps no record of issued certificates, so it
// cannot list their serial numbers.
type revokedNode struct {
	Node  string    `asn1:"utf8"` // the URI in the certificates
	Until time.Time `asn1:"generalized"`
}

// nodesExtension is the private extension of a list with its []revokedNode. 2.25 is the arc of
// UUIDs, which nobody has to register; crypto/x509 reads no numbers beyond 31 bits.
var nodesExtension = asn1.ObjectIdentifier{2, 25, 1129271894, 1}

const listType = "X509 CRL"

// read decodes a list from DER.
func (l *list) read(der []byte) (err error) {
	if l.RevocationList, err = x509.ParseRevocationList(der); err != nil {
		return fmt.Errorf("a revocation list: %w", err)
	}
	if l.Number == nil {
		return errors.New("a revocation list has no CRL number, which identifies the newest list")
	}
	for _, e := range l.Extensions {
		if !e.Id.Equal(nodesExtension) {
			continue
		}
		if _, err := asn1.Unmarshal(e.Value, &l.nodes); err != nil {
			return fmt.Errorf("a revocation list: its nodes: %w", err)
		}
	}
	return nil
}

// parseLists parses lists in PEM, without checking their signatures.
func parseLists(text []byte) (lists Lists, err error) {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		var l list
		if err := l.read(block.Bytes); err != nil {
			return nil, err
		}
		lists = append(lists, l)
	}
	if len(lists) == 0 && len(bytes.TrimSpace(text)) > 0 {
		return nil, errors.New("no revocation list in PEM")
	}
	return lists, nil
}

// signedBy returns the lists that one of the authorities has signed. The error describes the others.
func (l Lists) signedBy(authorities []*x509.Certificate) (believed Lists, err error) {
	var refused []error
	for _, list := range l {
		if slices.ContainsFunc(authorities, func(a *x509.Certificate) bool { return list.CheckSignatureFrom(a) == nil }) {
			believed, _ = believed.Join(Lists{list})
		} else {
			refused = append(refused, fmt.Errorf("no authority in %s has signed the revocation list of %q, number %v", caCertFile, list.Issuer, list.Number))
		}
	}
	return believed, errors.Join(refused...)
}

// readLists reads a file of lists; a missing file has none. It omits lists of CAs that are no longer trusted.
func readLists(path string, authorities []*x509.Certificate) (Lists, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	lists, err := parseLists(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w; remove it, and other nodes will send it again", path, err)
	}
	lists, _ = lists.signedBy(authorities)
	return lists, nil
}

// by reports whether both lists have the same issuer.
func (l list) by(other list) bool {
	return bytes.Equal(l.RawIssuer, other.RawIssuer) && bytes.Equal(l.AuthorityKeyId, other.AuthorityKeyId)
}

// Join returns the newest list of each CA, and reports whether any of them came from others.
func (l Lists) Join(others Lists) (joined Lists, changed bool) {
	joined = slices.Clone(l)
	for _, o := range others {
		switch at := slices.IndexFunc(joined, o.by); {
		case at < 0:
			joined, changed = append(joined, o), true
		case o.Number.Cmp(joined[at].Number) > 0:
			joined[at], changed = o, true
		}
	}
	return joined, changed
}

// PEM encodes the lists for files and messages.
func (l Lists) PEM() []byte {
	var text []byte
	for _, list := range l {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: listType, Bytes: list.Raw})...)
	}
	return text
}

// Revocations returns the entries of all lists, the newest first.
func (l Lists) Revocations() []Revocation {
	var all []Revocation
	for _, list := range l {
		for _, n := range list.nodes {
			id, err := parseIdentity(n.Node)
			if err == nil {
				all = append(all, Revocation{Node: id, At: n.Until.UTC()})
			}
		}
		for _, c := range list.RevokedCertificateEntries {
			all = append(all, Revocation{Serial: c.SerialNumber.Text(16), At: c.RevocationTime.UTC()})
		}
	}
	slices.SortStableFunc(all, func(a, b Revocation) int { return b.At.Compare(a.At) })
	return all
}

// check returns [ErrRevoked] if one of the certificates is revoked.
func (l Lists) check(shown ...*x509.Certificate) error {
	for _, c := range shown {
		for _, list := range l {
			if err := list.check(c); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l list) check(c *x509.Certificate) error {
	if !bytes.Equal(c.RawIssuer, l.RawIssuer) || len(c.AuthorityKeyId) > 0 && !bytes.Equal(c.AuthorityKeyId, l.AuthorityKeyId) {
		return nil // issued by another CA
	}
	for _, r := range l.RevokedCertificateEntries {
		if r.SerialNumber.Cmp(c.SerialNumber) == 0 {
			return fmt.Errorf("%w: serial number %x of %q, on %s",
				ErrRevoked, c.SerialNumber, c.Subject, r.RevocationTime.UTC().Format(time.RFC3339))
		}
	}
	if len(l.nodes) == 0 {
		return nil
	}
	id, err := identityOf(c)
	if err != nil {
		return nil // an intermediate CA
	}
	for _, n := range l.nodes {
		if n.Node == id.String() && !c.NotBefore.After(n.Until) {
			return fmt.Errorf("%w: the certificate of %s, on %s", ErrRevoked, id, n.Until.UTC().Format(time.RFC3339))
		}
	}
	return nil
}

// Revoke adds r to the CA's revocation list, signs the list, and saves it in the CA's directory. known holds the nodes' lists in
// PEM, which may be newer than the one in the directory.
func Revoke(authority string, known []byte, r Revocation) (Lists, error) {
	ca, key, err := loadAuthority(authority)
	if err != nil {
		return nil, err
	}
	if r.Node.Cluster == "" && r.Serial == "" && len(ca.Subject.Organization) > 0 {
		r.Node.Cluster = ca.Subject.Organization[0]
	}
	last, err := lastList(authority, known, ca)
	if err != nil {
		return nil, err
	}
	at := r.At.UTC().Truncate(time.Second)
	next := &x509.RevocationList{RevokedCertificateEntries: last.RevokedCertificateEntries, ThisUpdate: at, NextUpdate: ca.NotAfter, Number: big.NewInt(at.Unix())}
	if last.Number != nil && last.Number.Cmp(next.Number) >= 0 {
		next.Number.Add(last.Number, big.NewInt(1))
	}
	nodes := slices.Clone(last.nodes)
	if r.Serial != "" {
		serial, ok := new(big.Int).SetString(r.Serial, 16)
		if !ok {
			return nil, fmt.Errorf("serial number %q: write it in hexadecimal", r.Serial)
		}
		next.RevokedCertificateEntries = append(slices.Clone(next.RevokedCertificateEntries), x509.RevocationListEntry{SerialNumber: serial, RevocationTime: at})
	} else {
		if err := r.Node.Validate(); err != nil {
			return nil, err
		}
		name := r.Node.String()
		nodes = append(slices.DeleteFunc(nodes, func(n revokedNode) bool { return n.Node == name }), revokedNode{Node: name, Until: at})
	}
	if len(nodes) > 0 {
		value, err := asn1.Marshal(nodes)
		if err != nil {
			return nil, fmt.Errorf("encoding revoked nodes: %w", err)
		}
		next.ExtraExtensions = []pkix.Extension{{Id: nodesExtension, Value: value}}
	}
	der, err := x509.CreateRevocationList(rand.Reader, next, ca, key)
	if err != nil {
		return nil, fmt.Errorf("signing the revocation list: %w", err)
	}
	var signed list
	if err := signed.read(der); err != nil {
		return nil, err
	}
	lists := Lists{signed}
	return lists, replaceFile(filepath.Join(authority, revokedFile), lists.PEM())
}

// lastList returns a CA's newest list, from its directory or from the nodes.
func lastList(authority string, known []byte, ca *x509.Certificate) (last list, err error) {
	last.RevocationList = &x509.RevocationList{}
	kept, err := readLists(filepath.Join(authority, revokedFile), []*x509.Certificate{ca})
	if err != nil {
		return last, err
	}
	theirs, err := parseLists(known)
	if err != nil {
		return last, err
	}
	theirs, _ = theirs.signedBy([]*x509.Certificate{ca}) // the rest belong to other CAs
	if newest, _ := kept.Join(theirs); len(newest) > 0 {
		last = newest[0]
	}
	return last, nil
}

// SerialOf returns the serial number of the certificate in a file, for a Revocation, and the node that it identifies.
func SerialOf(file string) (serial string, of Identity, err error) {
	shown, err := readCertificates(file)
	if err != nil {
		return "", of, err
	}
	of, err = identityOf(shown[0])
	if err != nil {
		return "", of, fmt.Errorf("%s: %w", file, err)
	}
	return shown[0].SerialNumber.Text(16), of, nil
}

// ReadLists parses revocation lists in PEM, and returns those signed by a CA that this node trusts. The error names the others.
func (b *Bundle) ReadLists(text []byte) (Lists, error) {
	lists, err := parseLists(text)
	if err != nil {
		return nil, err
	}
	return lists.signedBy(b.now.Load().authorities)
}

// Lists returns the revocation lists in force.
func (b *Bundle) Lists() Lists { return b.now.Load().revoked }

// Learn adopts the lists that are newer than those in force, and reports whether there were any. An error means that they are in
// force but could not be saved to disk.
func (b *Bundle) Learn(lists Lists) (changed bool, err error) {
	b.changing.Lock()
	defer b.changing.Unlock()
	c := *b.now.Load()
	c.revoked, changed = c.revoked.Join(lists)
	if !changed {
		return false, nil
	}
	b.now.Store(&c)
	return true, b.keep(c.revoked)
}

// keep writes the lists into the node's directory.
func (b *Bundle) keep(lists Lists) error {
	if err := replaceFile(filepath.Join(b.dir, revokedFile), lists.PEM()); err != nil {
		return fmt.Errorf("saving the revocation list: %w; make --cluster-dir writable for the node", err)
	}
	return nil
}

// Revoked returns [ErrRevoked] if a certificate that a peer presented has been revoked by now.
func (b *Bundle) Revoked(shown []*x509.Certificate) error {
	return b.now.Load().revoked.check(shown...)
}

// SelfRevoked returns [ErrRevoked] if this node's own certificate is revoked, by the lists in force or by others.
func (b *Bundle) SelfRevoked(others Lists) error {
	c := b.now.Load()
	lists, _ := c.revoked.Join(others)
	return lists.check(c.certificate.Leaf)
}
