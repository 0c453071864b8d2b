package configfile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/conclave-voice/conclave/api/configfile/shape"
	"github.com/conclave-voice/conclave/api/configfile/syntax"
	"github.com/conclave-voice/conclave/api/v1"
)

// entry is an object as a file wants it.
type entry struct {
	kind *kind
	at   syntax.Position
	// customer is the entry under which it stands, or nil at the top level.
	customer *entry
	// given are the values in the file, and lines their lines by key. A key with an invalid value has only a line.
	given values
	lines map[string]int
	// sources are the references that have supplied its values.
	sources []source
	// rates are those of a tariff, or nil if the file says nothing of them.
	rates *rateList

	// The following fields are set by the reconciliation.

	// replaced is the object that has made way for a changed one, in a kind that replaces.
	object, replaced *object
	// wanted are the given values, with the defaults and the kept values.
	wanted values
	// failure is the error of the last attempt.
	failure        error
	saved, written bool
	// sent are the keys of the fields that it has set.
	sent []string
	// generated is a secret that the node has made for the new object.
	generated string
}

// source is a reference in the value of a key. text is empty if the variable or the file is absent.
type source struct {
	syntax.Reference
	key, text string
}

// sourceOf returns the first source of a key, or the zero value.
func (e *entry) sourceOf(key string) source {
	if i := slices.IndexFunc(e.sources, func(s source) bool { return s.key == key }); i >= 0 {
		return e.sources[i]
	}
	return source{}
}

// customerID needs the customer to exist.
func (e *entry) customerID() string {
	if e.customer == nil {
		return ""
	}
	return e.customer.object.id
}

// listed is a list that the files have, even if it is empty. Only such lists are pruned.
type listed struct {
	kind     *kind
	customer *entry
	at       syntax.Position
}

// plan is the content of all files.
type plan struct {
	entries map[*kind][]*entry
	lists   []listed
}

// maxEntries bounds the objects of a plan, which number blocks multiply. maxReferred bounds the bytes that its references repeat.
const (
	maxEntries  = 500_000
	maxReferred = 2 * v1.MaxConfiguration
)

// loader reads files into a plan.
type loader struct {
	*session
	plan
	files     v1.Configuration
	customers map[string]*entry
	// room is the number of entries that may still be added, and referred counts up to maxReferred.
	room, referred int
}

// load reads the files. Errors are among the session's findings; ok is false if they leave the plan meaningless.
func (s *session) load(files v1.Configuration) (_ plan, ok bool) {
	parser := syntax.Parser{Limits: syntax.CustomerLimits}
	l := loader{session: s, plan: plan{entries: map[*kind][]*entry{}}, files: files, customers: map[string]*entry{}, room: maxEntries / 10}
	if s.isOperator() {
		parser.Limits, l.room = syntax.OperatorLimits, maxEntries
	}
	ok = true
	for _, name := range files.Documents {
		known := len(parser.Errors)
		documents := parser.Parse(name, files.Files[name])
		ok = ok && (documents != nil || len(parser.Errors) == known)
		for _, top := range documents {
			l.document(top)
		}
	}
	s.errors = append(s.errors, parser.Errors...)
	if len(l.lists)+len(s.errors) == 0 {
		s.fail(syntax.Position{File: files.Documents[0]}, "there is no configuration in it; conclave export shows the form")
	}
	return l.plan, ok && l.room >= 0 && !s.gaveUp()
}

func (l *loader) document(top syntax.Node) {
	if !l.reader(nil, nil).IsMapping("the file", top) {
		return
	}
	for _, p := range top.Pairs() {
		switch k := l.kinds.find(p.Key, inCluster); {
		case strings.HasPrefix(p.Key, "x-"): // a place for anchors
		case k == nil && l.kinds.find(p.Key, inCustomer) != nil:
			l.fail(p.Value.Position, "%s belongs to a customer; move it into an item of customers", p.Key)
		case k == nil:
			l.reader(nil, nil).UnknownKey(p, "the file", l.kinds.at(inCluster).keys())
		case k.key != customersKey && !l.isOperator():
			l.fail(p.Value.Position, "only an operator can configure the cluster's %s; leave them out, or use an operator's token", p.Key)
		default:
			l.section(k, nil, p.Value)
		}
	}
}

func (l *loader) section(k *kind, customer *entry, n syntax.Node) {
	if l.isCutOff(k.key, !k.isSettings(), n) {
		return
	}
	if !k.isSettings() && !n.IsList() {
		l.fail(n.Position, "%s takes a list; begin each item with -, as in: - %s: …", k.key, k.identity[0])
		return
	}
	l.lists = append(l.lists, listed{k, customer, n.Position})
	if k.isSettings() {
		l.item(k, customer, n)
		return
	}
	for item := range n.Items() {
		l.item(k, customer, item)
	}
}

// isCutOff reports an error for a key with nothing below it. Taken as empty, a wrong indentation or half a file would remove everything.
func (l *loader) isCutOff(key string, list bool, n syntax.Node) bool {
	empty := "{}"
	if list {
		empty = "[]"
	}
	if n.IsNull() {
		l.fail(n.Position, "%s has nothing below it; check the indentation, or write %[1]s: %s if it is to be empty", key, empty)
	}
	return n.IsNull()
}

func (l *loader) item(k *kind, customer *entry, n syntax.Node) {
	if l.gaveUp() || l.room < 0 || !l.reader(nil, nil).IsMapping("the "+k.noun, n) {
		return
	}
	e := &entry{kind: k, at: n.Position, customer: customer, given: values{}, lines: map[string]int{}}
	var sections []syntax.Pair
	for _, p := range n.Pairs() {
		if k.key == customersKey && l.kinds.find(p.Key, inCustomer) != nil {
			sections = append(sections, p)
		} else {
			l.pair(e, "", p)
		}
	}
	if !l.identified(e) {
		return
	}
	if k.key == numbersKey && l.block(e) {
		return
	}
	e = l.add(e)
	for _, p := range sections {
		l.section(l.kinds.find(p.Key, inCustomer), e, p.Value)
	}
}

// shortNational matches digits that a node would give its country code, although they are no telephone number.
var shortNational = regexp.MustCompile(`^0[0-9]{0,4}$`)

// identified reports an error unless the entry can be paired with an object.
func (l *loader) identified(e *entry) bool {
	for i, key := range e.kind.identity {
		switch value := e.given[key]; {
		case value == nil && e.lines[key] != 0: // it has its error
		case value == secretMark:
			l.fail(e.at, "%s: %s is missing or empty; set it, because it identifies the %s", key, e.sourceOf(key), e.kind.noun)
		case key == "number" && shortNational.MatchString(e.given.text(key)):
			l.fail(e.at, "number: %q is too short for a national number; write the whole one, such as +49 30 123456", value)
		case i == 0 && (value == nil || value == ""):
			l.fail(e.at, "this %s has no %s; add the key, and check the indentation", e.kind.noun, key)
		default:
			continue
		}
		return false
	}
	return true
}

// add returns the entry in the plan. A customer may stand in several files, which then share the first entry.
func (l *loader) add(e *entry) *entry {
	l.tidy(e.kind, e.given)
	if e.kind.key == customersKey {
		if first := l.customers[e.given.text("name")]; first != nil {
			for key, value := range e.given {
				if earlier, has := first.given[key]; has && earlier != value {
					l.fail(e.at, "%s: %s is %v here, and %v in another of its entries; leave one out", e, key, value, earlier)
				}
				first.given[key] = value
			}
			return first
		}
		l.customers[e.given.text("name")] = e
	}
	l.entries[e.kind] = append(l.entries[e.kind], e)
	l.room--
	if l.room == -1 {
		l.fail(e.at, "the files exceed the limit of %d objects, or a tenth of it for others than operators; apply them in parts", maxEntries)
	}
	return e
}

// pair reads a key of an entry. prefix has the keys of the mappings around it, such as "recording.".
func (l *loader) pair(e *entry, prefix string, p syntax.Pair) {
	key := prefix + p.Key
	f := e.kind.field(key)
	switch {
	case f != nil && e.lines[key] != 0 && e.lines[key] != p.Value.Line && strings.Contains(key, "."):
		l.fail(p.Value.Position, "%s is already in line %d; leave one out", key, e.lines[key])
	case f != nil:
		e.lines[key] = p.Value.Line
		l.value(e, f, p.Value)
	case e.kind.leftOut[key] != "":
		l.fail(p.Value.Position, "%s: %s; leave it out", key, e.kind.leftOut[key])
	case e.kind.keysBelow(key+".") == nil:
		known := e.kind.keysBelow(prefix)
		if e.kind.key == customersKey {
			known = append(known, l.kinds.at(inCustomer).keys()...)
		}
		l.reader(e, f).UnknownKey(p, cmp.Or(strings.TrimSuffix(prefix, "."), "this "+e.kind.noun), known)
	case l.reader(e, f).IsMapping(key, p.Value):
		for _, inner := range p.Value.Pairs() {
			l.pair(e, key+".", inner)
		}
	}
}

func (l *loader) value(e *entry, f *field, n syntax.Node) {
	reference, refers := n.Reference()
	switch {
	case (f.key == ratesKey || f.pruned) && l.isCutOff(f.key, !f.pruned, n):
	case f.key == ratesKey:
		e.rates = l.rates(n)
	case f.secret && !refers && (n.Text() != "" || n.IsNull()):
		l.fail(n.Position, "%s is a secret, which must not stand in the file; write {env: NAME} or {file: PATH}", f.key)
	case f.folder != "" && reference.Path != "":
		if content, found := l.file(n.Position, reference.Path); found {
			e.given[f.key], e.sources = string(content), append(e.sources, source{Reference: reference, key: f.key})
		}
	case f.folder != "" && f.path == "" && (refers || n.Text() != ""):
		l.fail(n.Position, "%s takes a file; write {file: PATH}", f.key)
	default:
		if value, ok := l.reader(e, f).Read(f.shape, f.key, n); ok {
			e.given[f.key] = value
		}
	}
}

// file returns one that must exist.
func (l *loader) file(at syntax.Position, path string) (content []byte, found bool) {
	content = l.files.Files[path]
	if len(content) == 0 {
		l.fail(at, "the file %s is missing or empty; give its path from the folder of this file", path)
	}
	return content, len(content) > 0 && l.count(at, len(content))
}

// count reports whether the content of another reference is within maxReferred.
func (l *loader) count(at syntax.Position, size int) bool {
	l.referred += size
	if l.referred > maxReferred {
		l.fail(at, "what references and number blocks repeat exceeds the limit of %d MiB; apply the configuration in parts", maxReferred>>20)
	}
	return l.referred <= maxReferred
}

// maxSecret is the size of the largest text that a reference may supply, such as a chain of certificates.
// maxSources bounds the references of one entry.
const maxSecret, maxSources = 64 << 10, 100

// reader returns one for a field of an entry. Without them it takes no references.
func (l *loader) reader(e *entry, f *field) shape.Reader {
	return shape.Reader{Fail: l.fail, Resolve: func(at syntax.Position, r syntax.Reference) string {
		size := len(l.files.Environment[r.Variable]) + len(l.files.Files[r.Path])
		if e == nil || size > maxSecret || len(e.sources) >= maxSources || !l.count(at, size) {
			l.fail(at, "%s cannot supply this value; an entry may have %d references of %d KiB, and a rate none", r, maxSources, maxSecret>>10)
			return secretMark
		}
		text := cmp.Or(l.files.Environment[r.Variable], strings.TrimPrefix(string(l.files.Files[r.Path]), "\uFEFF"))
		text = strings.TrimRight(text, "\r\n")
		if !utf8.ValidString(text) {
			l.fail(at, "%s is not in UTF-8; save it as UTF-8", r)
		}
		e.sources = append(e.sources, source{r, f.key, text})
		return cmp.Or(text, secretMark)
	}}
}

// has reports whether the files have a list with one of the keys at a place.
func (p plan) has(at place, keys ...string) bool {
	return slices.ContainsFunc(p.lists, func(l listed) bool {
		return slices.Contains(keys, l.kind.key) && (l.customer == nil && at&inCluster != 0 || l.customer != nil && at&inCustomer != 0)
	})
}
