package cli

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/configfile"
	"github.com/conclave-voice/conclave/api/configfile/syntax"
	"github.com/conclave-voice/conclave/api/v1"
)

// standardInput is the name of the document "-" in messages.
const standardInput = "stdin"

// readConfiguration returns the request with the documents that a task's arguments name, and with all that they refer to.
func readConfiguration(t task) ([]byte, error) {
	files := v1.Configuration{Files: map[string][]byte{}, Environment: map[string]string{}}
	names, err := documentNames(t.args)
	if err != nil {
		return nil, err
	}
	parser, references := syntax.Parser{Limits: syntax.OperatorLimits}, map[syntax.Reference]bool{}
	for _, name := range names {
		content, err := readDocument(t, name)
		if err != nil {
			return nil, err
		}
		if name == "-" {
			name = standardInput
		}
		files.Documents, files.Files[name] = append(files.Documents, name), content
		for _, document := range parser.Parse(name, content) { // the node reports its errors
			document.AddReferences(references)
		}
	}
	if err := addReferred(files, references); err != nil {
		return nil, err
	}
	return json.Marshal(files)
}

// readDocument stops behind the limit, which is enough for the node's refusal.
func readDocument(t task, name string) ([]byte, error) {
	from := t.cmd.InOrStdin()
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		from = file
	}
	return io.ReadAll(io.LimitReader(from, int64(syntax.OperatorLimits.Bytes)+1))
}

// documentNames replaces each folder by the YAML files directly in it. Hidden ones belong to other tools.
func documentNames(paths []string) (names []string, _ error) {
	for _, path := range paths {
		entries, err := os.ReadDir(path)
		if err != nil {
			names = append(names, filepath.Clean(path))
			continue
		}
		entries = slices.DeleteFunc(entries, func(e os.DirEntry) bool { return e.IsDir() || e.Name()[0] == '.' || !isYAML(e.Name()) })
		if len(entries) == 0 {
			return nil, fmt.Errorf("the folder %s has no file that ends in .yaml or .yml; name the one with conclave.yaml", path)
		}
		for _, e := range entries {
			names = append(names, filepath.Join(path, e.Name()))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names))), nil
}

func isYAML(name string) bool {
	return slices.Contains([]string{".yaml", ".yml"}, strings.ToLower(filepath.Ext(name)))
}

// addReferred leaves out what does not exist. The node knows whether that is an error, and in which line.
func addReferred(files v1.Configuration, references map[syntax.Reference]bool) error {
	const most = v1.MaxConfiguration / 4 * 3 // before base64
	size := int64(0)
	for r := range references {
		if r.Variable != "" {
			files.Environment[r.Variable] = os.Getenv(r.Variable)
			continue
		}
		info, err := os.Stat(r.Path)
		if errors.Is(err, os.ErrNotExist) || err == nil && !info.Mode().IsRegular() {
			continue
		} else if err != nil {
			return err
		}
		size += info.Size()
		if size > most {
			return fmt.Errorf("with %s, the files exceed the limit of %d MiB; apply one customer at a time", r.Path, most>>20)
		}
		if files.Files[r.Path], err = os.ReadFile(r.Path); err != nil {
			return err
		}
	}
	return nil
}

// writeConfiguration writes an export to a folder, or to a YAML file and the folder around it. It returns the YAML's path.
func writeConfiguration(target string, files v1.Configuration, overwrite bool) (string, error) {
	folder, main := target, configfile.MainFile
	if isYAML(target) {
		folder, main = filepath.Dir(target), filepath.Base(target)
	}
	content := files.Files[configfile.MainFile]
	delete(files.Files, configfile.MainFile)
	files.Files[main] = content
	if err := os.MkdirAll(folder, 0o750); err != nil {
		return "", err
	}
	root, err := os.OpenRoot(folder) // the node has chosen the names
	if err != nil {
		return "", err
	}
	defer root.Close()
	for _, name := range slices.Sorted(maps.Keys(files.Files)) {
		if old, err := root.ReadFile(name); err == nil && !overwrite && !bytes.Equal(old, files.Files[name]) {
			return "", fmt.Errorf("%s exists, with other content; choose another folder, or overwrite it with --force", filepath.Join(folder, name))
		}
	}
	files.Files[configfile.SchemaFile] = configfile.SchemaText()
	for name, content := range files.Files {
		if err := cmp.Or(root.MkdirAll(filepath.Dir(name), 0o750), root.WriteFile(name, content, 0o640)); err != nil {
			return "", fmt.Errorf("write to the folder %s: %w", folder, err)
		}
	}
	return filepath.Join(folder, main), nil
}
