package provisioning

import (
	"bytes"
	"embed"
	"encoding/xml"
	"fmt"
	"html"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"text/template"
	"unicode"

	"github.com/conclave-voice/conclave/store"
)

// format is how a vendor's phones fetch and read their file.
type format struct {
	template string
	isXML    bool
	// urlSuffix ends a device's URL. Without a file name there, the phone appends several, and files matches the one to answer.
	// A MAC address in it is not checked, because it is no secret.
	urlSuffix string
	files     *regexp.Regexp
	// phoneBook is the name of that file, or empty if the settings contain it.
	phoneBook string
}

var formats = map[store.Vendor]format{
	// It first tries MAC.boot, y000000000000.boot and its model's y0000000000NN.cfg.
	store.Yealink: {"yealink.cfg", false, "/", regexp.MustCompile(`^[[:xdigit:]]{12}\.cfg$`), "phonebook.xml"},
	// It also tries the binary cfgMAC, and cfgMODEL.xml and cfg.xml.
	store.Grandstream: {"grandstream.xml", true, "", regexp.MustCompile(`^cfg[[:xdigit:]]{12}\.xml$`), "phonebook.xml"},
	// It also tries snom-MAC.xml.
	store.Snom:     {"snom.xml", true, "/snom.xml", regexp.MustCompile(`^snom\.xml$`), ""},
	store.Linphone: {"linphone.xml", true, "/linphone.xml", regexp.MustCompile(`^linphone\.xml$`), "phonebook.vcf"},
}

func (f format) contentType() string {
	if f.isXML {
		return "application/xml"
	}
	return "text/plain; charset=utf-8"
}

// escape keeps a text from adding a setting. XML gets no line breaks either, because phones save its values in files of lines.
func (f format) escape(text string) string {
	text = oneLine(text)
	if f.isXML {
		return html.EscapeString(text)
	}
	return yealinkMacros.Replace(text)
}

func oneLine(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Noncharacter_Code_Point) {
			return ' '
		}
		return r
	}, text)
}

// yealinkMacros replaces the signs of %NULL% and ${NAME} by their full-width forms, because the format has no escapes.
var yealinkMacros = strings.NewReplacer("%NULL%", "％NULL％", "%EMPTY%", "％EMPTY％", "${", "＄{")

//go:embed templates
var builtIn embed.FS

// Templates has one for each vendor.
type Templates map[store.Vendor]*template.Template

// LoadTemplates returns the built-in templates, overridden by the files in a directory, which may be "". A file that has only
// definitions keeps the rest of the built-in template.
func LoadTemplates(dir string) (Templates, error) {
	all, vendors := Templates{}, map[string]store.Vendor{}
	functions := template.FuncMap{"add": func(a, b int) int { return a + b }}
	for vendor, f := range formats {
		all[vendor] = template.Must(template.New(f.template).Funcs(functions).ParseFS(builtIn, "templates/"+f.template))
		vendors[f.template] = vendor
	}
	if dir == "" {
		return all, nil
	}
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		switch vendor, known := vendors[file.Name()]; {
		case strings.HasPrefix(file.Name(), "."): // of an editor, or of a Kubernetes volume
		case !known:
			return nil, fmt.Errorf("%s: name a template %s", file.Name(), strings.Join(slices.Sorted(maps.Keys(vendors)), " or "))
		default:
			if err := all.override(vendor, filepath.Join(dir, file.Name())); err != nil {
				return nil, fmt.Errorf("%s: %w", file.Name(), err)
			}
		}
	}
	return all, nil
}

// override tries the template with and without the optional settings, so that an error shows at the start and not at a phone.
func (t Templates) override(vendor store.Vendor, file string) error {
	if _, err := t[vendor].ParseFiles(file); err != nil {
		return err
	}
	bare := Settings{Keys: make([]Key, store.MaxLampKeys)}
	full := Settings{Backup: &Server{}, VoiceMail: "*97", Pickup: "**", Zone: &Zone{Saving: 3600},
		PhoneBook: []Entry{{Name: "Ann", Number: "101", Mobile: "+491715550100"}},
		Keys:      slices.Repeat([]Key{{"101", "Ann", "**"}}, store.MaxLampKeys)}
	for _, s := range []Settings{bare, full} {
		text, err := t.render(vendor, s)
		if err == nil && formats[vendor].isXML {
			err = xml.Unmarshal(text, new(struct{}))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (t Templates) render(vendor store.Vendor, s Settings) ([]byte, error) {
	var file bytes.Buffer
	err := t[vendor].Execute(&file, s.escaped(formats[vendor].escape))
	return file.Bytes(), err
}
