package prompt

import (
	"fmt"
	"io/fs"
	"maps"
	"slices"
)

// The folders of an operator's tree with a sub-folder of prompts for each access number or customer, laid out like the tree itself.
const (
	numbersDir   = "numbers"
	customersDir = "customers"
)

// scopes are the libraries of access numbers or customers with their own prompts.
type scopes map[string]*Library

// For returns the library for an access number and a customer ID; either may be empty. The customer's prompts override the number's, which
// override the defaults. Within that, a prompt in the caller's language always wins over one in another.
func (l *Library) For(number, customer string) *Library {
	view := l.recorded(number, customer)
	if customer == "" || l.uploadCache == nil {
		return view
	}
	return &Library{uploads: l.uploadCache.of(customer), base: view}
}

// recorded is For without customers' uploads.
func (l *Library) recorded(number, customer string) *Library {
	view := l
	if own := l.numbers[number]; own != nil {
		view = own
	}
	own := l.customers[customer]
	if own == nil {
		return view
	}
	if view == l {
		return own
	}
	return &Library{languages: own.languages, music: own.music, base: view}
}

// Owners returns the access numbers and customer ids that have a folder of prompts. A folder that matches none, such as a number with a
// plus sign, is never played.
func (l *Library) Owners() (numbers, customers []string) {
	return slices.Sorted(maps.Keys(l.numbers)), slices.Sorted(maps.Keys(l.customers))
}

// addScopes reads the sub-folders of numbers or customers.
func (l *loader) addScopes(tree fs.FS, dir string, into map[string]*loader) (problems []error) {
	entries, err := fs.ReadDir(tree, dir)
	if err != nil {
		return []error{fmt.Errorf("reading the prompt directory %s: %w", dir, err)}
	}
	for _, entry := range entries {
		name := entry.Name()
		if !entry.IsDir() {
			if isSound(name) {
				problems = append(problems, fmt.Errorf("%s/%s: it needs a folder for its number or customer and one for its "+
					"language, such as %s/18665552637/%s/%s",
					dir, name, dir, DefaultLanguage, name))
			}
			continue
		}
		sub, err := fs.Sub(tree, dir+"/"+name)
		if err != nil {
			problems = append(problems, fmt.Errorf("reading the prompt directory %s/%s: %w", dir, name, err))
			continue
		}
		if into[name] == nil {
			into[name] = &loader{languages: map[string]map[ID]recording{}, known: l.known, nested: true}
		}
		for _, problem := range into[name].addTree(sub) {
			problems = append(problems, fmt.Errorf("%s/%s: %w", dir, name, problem))
		}
		for _, note := range into[name].notes {
			l.note("%s/%s: %s", dir, name, note)
		}
		into[name].notes = nil
	}
	return problems
}

// over builds the libraries that override base.
func over(base *Library, loaders map[string]*loader) scopes {
	s := scopes{}
	for name, l := range loaders {
		s[name] = &Library{languages: l.languages, music: l.music, base: base}
	}
	return s
}
