package conclave

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestLinksResolve(t *testing.T) {
	broken, checked, err := brokenLinks(os.DirFS("."))
	if err != nil {
		t.Fatal(err)
	}
	for _, problem := range broken {
		t.Error(problem)
	}
	if checked < 500 {
		t.Errorf("only %d links were found", checked)
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	const docs = "docs" // keeps TestLinksResolve from reading the references below
	files := fstest.MapFS{}
	for name, text := range map[string]string{
		docs + "/a.md": "# A `b`, c_d\n## Twice\n## Twice\n```sh\n# Comment\n[code](none.md)\n```\n" +
			"[ok](#a-b-c_d) [ok](#twice-1) [ok](../main.go) [ok](../deploy/) [ok](https://example.com/x.md) `[code](none.md)`\n" +
			"[bad](#comment) [bad](b.md)\n[bad](../../outside.md) [bad](../main.go#main)\n",
		"main.go":           "// " + docs + "/a.md#twice, " + docs + "/a.md#thrice and https://example.com/" + docs + "/x.md\n",
		"deploy/alerts.yml": `runbook: "See ` + docs + `/gone.md."`,
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	want := []string{
		"deploy/alerts.yml:1: " + docs + "/gone.md: no such file",
		docs + "/a.md:9: #comment: no such heading",
		docs + "/a.md:9: b.md: no such file",
		docs + "/a.md:10: ../../outside.md: no such file",
		docs + "/a.md:10: ../main.go#main: no such heading",
		"main.go:1: " + docs + "/a.md#thrice: no such heading",
	}
	if got, _, err := brokenLinks(files); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v\nwant %q", got, err, want)
	}
}

var (
	markdownLink = regexp.MustCompile(`\]\(([^)\s]+)[^)]*\)`)
	inlineCode   = regexp.MustCompile("`[^`]*`")
	urlScheme    = regexp.MustCompile(`^[a-z]+:`)
	heading      = regexp.MustCompile(`^#{1,6} +(.*)`)
	notInAnchor  = regexp.MustCompile(`[^\pL\pN _-]`)
	// pageReference is a page's path from the repository's root, as messages, comments and alerts give it.
	pageReference = regexp.MustCompile(`(?:^|[^\w/]|\.\./)((?:docs/[\w/-]+|ARCHITECTURE|BENCHMARKS|CHANGELOG|CONTRIBUTING)\.md(?:#[\w-]+)?)`)

	// referrers are the extensions of the files that may name a page. Scripts have none.
	referrers = []string{".md", ".go", ".js", ".json", ".yml", ".yaml", ".tf", ".tpl", ".sh", ".service", ""}
)

// brokenLinks checks the relative links of all Markdown files, and the references to pages in all source files.
func brokenLinks(files fs.FS) (broken []string, checked int, err error) {
	pages := &pageIndex{files: files, anchors: map[string][]string{}}
	err = fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && (d.Name()[0] == '.' || d.Name() == "node_modules" || name == "bin"):
			return fs.SkipDir
		case !d.Type().IsRegular() || !slices.Contains(referrers, path.Ext(name)):
			return nil
		}
		data, err := fs.ReadFile(files, name)
		text := string(data)
		if err != nil || strings.Contains(text, "\x00") { // a binary that was built here
			return err
		}
		check := func(line int, dir, link string) {
			checked++
			if err := pages.resolve(name, dir, link); err != nil {
				broken = append(broken, fmt.Sprintf("%s:%d: %s: %v", name, line+1, link, err))
			}
		}
		isPage := path.Ext(name) == ".md"
		if isPage {
			for i, line := range proseLines(text) {
				for _, match := range markdownLink.FindAllStringSubmatch(inlineCode.ReplaceAllString(line, ""), -1) {
					if !urlScheme.MatchString(match[1]) {
						check(i, path.Dir(name), match[1])
					}
				}
			}
		}
		for i, line := range strings.Split(text, "\n") {
			if !strings.Contains(line, ".md") {
				continue
			}
			if isPage {
				line = markdownLink.ReplaceAllString(line, "]")
			}
			for _, match := range pageReference.FindAllStringSubmatch(line, -1) {
				check(i, ".", match[1])
			}
		}
		return nil
	})
	return broken, checked, err
}

// pageIndex reads each page's headings once.
type pageIndex struct {
	files   fs.FS
	anchors map[string][]string
}

// resolve returns an error if a link in the file from leads nowhere. The link is relative to dir.
func (p *pageIndex) resolve(from, dir, link string) error {
	file, anchor, hasAnchor := strings.Cut(link, "#")
	target := from
	if file != "" {
		target = path.Join(dir, file)
	}
	if _, err := fs.Stat(p.files, target); err != nil {
		return errors.New("no such file")
	}
	if !hasAnchor {
		return nil
	}
	if _, read := p.anchors[target]; !read && path.Ext(target) == ".md" {
		text, err := fs.ReadFile(p.files, target)
		if err != nil {
			return err
		}
		p.anchors[target] = anchorsOf(string(text))
	}
	if !slices.Contains(p.anchors[target], anchor) {
		return errors.New("no such heading")
	}
	return nil
}

// anchorsOf derives anchors from headings as GitHub does: lower case, no punctuation, and a number for each repetition.
func anchorsOf(text string) (anchors []string) {
	seen := map[string]int{}
	for _, line := range proseLines(text) {
		match := heading.FindStringSubmatch(line)
		if match == nil {
			continue
		}
		title := markdownLink.ReplaceAllString(strings.TrimSpace(match[1]), "")
		anchor := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(title), ""), " ", "-")
		seen[anchor]++
		if seen[anchor] > 1 {
			anchor = fmt.Sprint(anchor, "-", seen[anchor]-1)
		}
		anchors = append(anchors, anchor)
	}
	return anchors
}

// proseLines returns the lines of a page, with those of fenced code blocks emptied.
func proseLines(text string) []string {
	lines, fenced := strings.Split(text, "\n"), false
	for i, line := range lines {
		fence := strings.HasPrefix(strings.TrimSpace(line), "```")
		if fence {
			fenced = !fenced
		}
		if fence || fenced {
			lines[i] = ""
		}
	}
	return lines
}
