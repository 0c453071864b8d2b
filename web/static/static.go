package static

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io/fs"
	"mime"
	"net/http"
	"path"
	"strings"
	"sync"
)

// policy allows a page only this site's files, the same node's API, and media from it (Content Security Policy Level 3). The inline style
// is allowed by its hash.
const policy = "default-src 'none'; script-src 'self'; style-src 'sha256-%s'; img-src 'self'; media-src 'self' blob:; " +
	"connect-src 'self'; manifest-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

const (
	firstPage = "index.html"
	// fresh makes browsers revalidate, because pages change between releases; lasting never does.
	fresh, lasting = "no-cache", "public, max-age=31536000, immutable"
)

// Site is a set of files, ready to serve.
type Site struct {
	// Leads reports whether another name also serves the first page. It may be nil.
	Leads func(name string) bool

	prefix  string
	pages   map[string]page // by name
	version string          // of all files; also the name of a cacheable folder with them
	policy  string
}

type page struct {
	kind    string
	text    []byte
	gzipped func() []byte // on first use, because all pages together would delay the first response
}

// File is a generated file that is served as if it were in the folder assets, in place of one with its name.
type File struct {
	Name string
	Text []byte
}

// MustLoad builds a site from the folder assets, to be served under prefix. The files are embedded, and a test has loaded them.
func MustLoad(files fs.FS, prefix string, generated ...File) *Site {
	s, err := load(files, prefix, generated...)
	if err != nil {
		panic("load the pages of " + prefix + ": " + err.Error())
	}
	return s
}

// Lazy returns a handler that loads its site for the first request. That saves megabytes at the many nodes that never serve a page.
func Lazy(load func() *Site) http.Handler {
	site := sync.OnceValue(load)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { site().ServeHTTP(w, r) })
}

// load reads the files. It inlines the essential style into the first page, and adds the version to its asset URLs.
func load(files fs.FS, prefix string, generated ...File) (*Site, error) {
	s := &Site{prefix: prefix, pages: map[string]page{}}
	all, texts := sha256.New(), map[string][]byte{}
	err := fs.WalkDir(files, "assets", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := fs.ReadFile(files, name)
		texts[strings.TrimPrefix(name, "assets/")] = text
		fmt.Fprint(all, name, len(text))
		all.Write(text)
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, f := range generated {
		texts[f.Name] = f.Text
		fmt.Fprint(all, f.Name, len(f.Text))
		all.Write(f.Text)
	}
	s.version = hex.EncodeToString(all.Sum(nil)[:6])
	style := withPlainColours(texts["style.css"])
	hash := sha256.Sum256(style)
	s.policy = fmt.Sprintf(policy, base64.StdEncoding.EncodeToString(hash[:]))
	first := strings.Replace(string(texts[firstPage]), `<link rel="stylesheet" href="style.css">`, "<style>"+string(style)+"</style>", 1)
	texts[firstPage] = []byte(strings.NewReplacer(`src="`, `src="`+s.version+"/", `rel="modulepreload" href="`, `rel="modulepreload" href="`+s.version+"/").Replace(first))
	for name, text := range texts {
		s.pages[name] = page{mime.TypeByExtension(path.Ext(name)), text, sync.OnceValue(func() []byte { return compress(text) })}
	}
	return s, nil
}

// Connecting returns the site with pages that may also connect to some URLs.
func (s *Site) Connecting(urls []string) *Site {
	const own = "connect-src 'self'"
	wider := *s
	wider.policy = strings.Replace(s.policy, own, strings.Join(append([]string{own}, urls...), " "), 1)
	return &wider
}

func compress(text []byte) []byte {
	var small bytes.Buffer
	w, _ := gzip.NewWriterLevel(&small, gzip.BestCompression) // fails only for an unknown level
	_, _ = w.Write(text)                                      // writing to a buffer cannot fail
	_ = w.Close()
	return small.Bytes()
}

func (s *Site) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	name, keep := path.Clean("/" + r.URL.Path[len(s.prefix):])[1:], fresh
	if inner, found := strings.CutPrefix(name, s.version+"/"); found {
		name, keep = inner, lasting
	} else if folder, inner, found := strings.Cut(name, "/"); found && len(folder) == len(s.version) && s.pages[name].kind == "" {
		name = inner // of the first page of another node, while versions are mixed
	}
	if name == "" || s.Leads != nil && s.Leads(name) {
		name = firstPage
	}
	p, found := s.pages[name]
	if !found {
		http.Error(w, "page not found: "+r.URL.Path+"; start at "+s.prefix, http.StatusNotFound)
		return
	}
	h := w.Header()
	h.Set("Content-Security-Policy", s.policy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cache-Control", keep)
	h.Set("Content-Type", p.kind)
	h.Set("Vary", "Accept-Encoding")
	if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		h.Set("Content-Encoding", "gzip")
		p.text = p.gzipped()
	}
	h.Set("Content-Length", fmt.Sprint(len(p.text)))
	if r.Method != http.MethodHead {
		_, _ = w.Write(p.text) // fails only if the client has gone
	}
}
