package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestFill(t *testing.T) {
	rounds := []round{
		{"a": {"x": 1500, "same": 0.104}, "b": {"x": 500}},
		{"a": {"x": 999.7, "same": 0.1}},
		{"a": {"x": 12.34}, "b": {"x": 12.34}},
	}
	got := fill("{a.x} | {a.same} | {a.x / b.x} | {c.x}", rounds)
	if want := "1,000 (12.3 to 1,500) | 0.1 | 2 (1 to 3) | not measured"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if r := rounds[1]; r.check("{a.x / b.x}", "a") != nil || r.check("{a.x / b.x}", "b") == nil {
		t.Error("only b lacks a figure in the second round")
	}
}

func TestTablesNameTheirLoads(t *testing.T) {
	for _, s := range sections {
		for _, p := range placeholder.FindAllString(s.table, -1) {
			for _, operand := range operands(p) {
				if !slices.ContainsFunc(s.loads, func(l load) bool { return strings.HasPrefix(operand, l.name+".") }) {
					t.Errorf("%s has no load for %s", s.name, p)
				}
			}
		}
	}
}

func TestUpdateReplacesEachTableOfThePage(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	page, err := os.ReadFile("../../../BENCHMARKS.md")
	must(err)
	path := filepath.Join(t.TempDir(), "page")
	must(os.WriteFile(path, page, 0o600))
	for _, s := range sections {
		must(update(path, s.name, "STALE"))
		must(update(path, s.name, "FRESH"))
	}
	updated, err := os.ReadFile(path)
	must(err)
	text, headings := string(updated), strings.Count(string(page), "\n## ")
	if strings.Contains(text, "STALE") || strings.Count(text, "FRESH") != len(sections) || strings.Count(text, "\n## ") != headings {
		t.Errorf("want each table once, and all headings:\n%s", text)
	}
	if update(path, "unknown", "") == nil {
		t.Error("a section without markers is accepted")
	}
}
