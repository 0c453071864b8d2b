package configfile

import (
	"bytes"
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/api/configfile/shape"
	"github.com/conclave-voice/conclave/api/references"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// The names of an export's main file, and of the JSON Schema beside it.
const (
	MainFile   = "conclave.yaml"
	SchemaFile = "conclave.schema.json"
)

// exporter writes the objects of a stage as files.
type exporter struct {
	*session
	out v1.Configuration
	err error // of reading rates
}

// export returns all that the caller may configure, or only one customer's part.
func (s *session) export(customer store.CustomerID) (v1.Configuration, error) {
	whole := customer == "" && s.isOperator()
	excerpt := sqlstore.Excerpt{AllCustomers: whole, Customers: []store.CustomerID{customer}, Sounds: true, Logos: true}
	if customer == "" {
		excerpt.Customers = append(s.caller.Scope.Customers.IDs(), s.caller.Scope.CustomerID)
	}
	if err := s.open(excerpt); err != nil {
		return v1.Configuration{}, err
	}
	defer s.stage.Close()
	if err := s.list(); err != nil {
		return v1.Configuration{}, err
	}
	x := exporter{session: s, out: v1.Configuration{Documents: []string{MainFile}, Files: map[string][]byte{}}}
	text := bytes.NewBufferString("# yaml-language-server: $schema=" + SchemaFile + "\n")
	customers := s.kinds.find(customersKey, inCluster)
	kinds := slices.DeleteFunc(s.kinds.at(inCluster), func(k *kind) bool { return !whole || k == customers })
	for _, k := range append(kinds, customers) {
		top := shape.NewMapping()
		x.section(top, k, "")
		if len(top.Content) == 0 {
			continue
		}
		part, err := yaml.Dump(top, yaml.WithIndent(2), yaml.WithCompactSeqIndent(false), yaml.WithLineWidth(-1),
			yaml.WithQuotePreference(yaml.QuoteDouble))
		if err != nil {
			return x.out, fmt.Errorf("write the %s as YAML: %w", k.key, err)
		}
		text.WriteByte('\n')
		text.Write(part)
	}
	x.out.Files[MainFile] = text.Bytes()
	return x.out, cmp.Or(x.err, x.warnOfDangling(whole))
}

// warnOfDangling names the references to nothing, which another cluster would refuse.
func (x *exporter) warnOfDangling(whole bool) error {
	found, err := references.Dangling(x.ctx, x.stage, x.cluster, x.caller.Scope)
	for _, w := range found {
		if whole || w.Customer != "" {
			x.out.Warnings = append(x.out.Warnings, fmt.Sprintf("%s %q: %s", w.Kind, w.Name, w.Problem))
		}
	}
	return err
}

// section adds a list or a group of settings to a mapping, unless it would be empty.
func (x *exporter) section(to *yaml.Node, k *kind, customer string) {
	objects := slices.DeleteFunc(slices.Clone(x.state.sections[section{k.key, customer}]), func(o *object) bool { return o.expired })
	slices.SortStableFunc(objects, func(a, b *object) int {
		if position, is := a.values[k.fields[0].key].(float64); is {
			return cmp.Compare(position, b.values[k.fields[0].key].(float64))
		}
		return cmp.Compare(a.name, b.name)
	})
	var items []values
	for _, o := range objects {
		items = append(items, x.stating(o))
	}
	if k.key == numbersKey {
		items = x.joinBlocks(items)
	}
	list := &yaml.Node{Kind: yaml.SequenceNode}
	for i, item := range items {
		list.Content = append(list.Content, x.item(k, item))
		if k.key == customersKey {
			for _, own := range x.kinds.at(inCustomer) {
				x.section(list.Content[i], own, objects[i].id)
			}
		}
	}
	if k.isSettings() && len(items) > 0 {
		list = list.Content[0]
	}
	if len(list.Content) > 0 || k.key == customersKey {
		shape.Put(to, k.key, list)
	}
}

// implied returns the values that a new object would get without a key in the file.
func (s *session) implied(o *object) values {
	implied := o.kind.defaultsOf(s, o.values)
	for _, f := range o.kind.fields {
		switch {
		case f.sole && o.values[f.key] != "":
			implied[f.key] = s.soleAccount(o.customer)
		case f.key == "home-site" && len(s.config.Cluster.Sites()) <= 1:
			implied[f.key] = s.config.Place.Site
		}
	}
	return implied
}

// sideFile is a value that stands in a file of its own, at this path.
type sideFile string

// stating returns the values of an object that its entry must state.
func (x *exporter) stating(o *object) values {
	stated, implied := values{}, x.implied(o)
	for i, f := range o.kind.fields {
		value := o.values[f.key]
		switch needed := i == 0 && !o.kind.isSettings() || f.required && f.shape.Type == shape.List; {
		case f.key == ratesKey:
			x.err = cmp.Or(x.err, x.rates(o, stated))
		case f.secret, !needed && reflect.DeepEqual(value, implied[f.key]):
		case f.folder != "":
			stated[f.key] = x.attach(o, f.folder, f.extension, []byte(f.shown(value).(string)))
		default:
			stated[f.key] = f.shown(value)
		}
	}
	for _, key := range o.omitted {
		x.out.Warnings = append(x.out.Warnings,
			fmt.Sprintf("%s %q: %s leads to a member's room, a past meeting or another customer, which the export lacks", o.kind.noun, o.label, key))
	}
	return stated
}

var unsafeInPath = regexp.MustCompile(`[^\pL\pN]+`)

// attach adds a file for an object. Its name is safe on any file system.
func (x *exporter) attach(o *object, folder, extension string, content []byte) sideFile {
	described := x.describe(o)
	name := strings.Trim(unsafeInPath.ReplaceAllString(strings.ToLower(described.Customer+" "+described.Name), "-"), "-")
	stem := fmt.Sprintf("%s/%.60s", folder, cmp.Or(name, "operator"))
	path := stem + extension
	for n := 2; x.out.Files[path] != nil; n++ {
		path = fmt.Sprintf("%s-%d%s", stem, n, extension)
	}
	x.out.Files[path] = content
	return sideFile(path)
}

// item returns the YAML of an entry. Keys with a dot go into a mapping of their first part.
func (x *exporter) item(k *kind, stated values) *yaml.Node {
	item := shape.NewMapping()
	groups := map[string]*yaml.Node{}
	for _, f := range k.fields {
		value, has := stated[f.key]
		if !has {
			continue
		}
		to, key := item, f.key
		if group, rest, nested := strings.Cut(f.key, "."); nested {
			if groups[group] == nil {
				groups[group] = shape.NewMapping()
				shape.Put(item, group, groups[group])
			}
			to, key = groups[group], rest
		}
		if path, is := value.(sideFile); is {
			reference := &yaml.Node{Kind: yaml.MappingNode, Style: yaml.FlowStyle}
			shape.Put(reference, "file", shape.WriteText(string(path)))
			shape.Put(to, key, reference)
		} else {
			shape.Put(to, key, f.shape.Write(value))
		}
	}
	return item
}
