package tenants

import (
	"bytes"
	"compress/gzip"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/crypto/chacha20"
)

// search looks for a text in raw bytes, and within every encoding that it meets. It needs no intact file structure, so it also
// reads free pages.
type search struct {
	*world
	text []byte
	keys [][]byte // of envelopes, each followed by its id
	zstd *zstd.Decoder
}

// findings have an excerpt for each place, such as "a1/cluster/raft/raft.db envelope zstd".
type findings map[string]string

func (f findings) lines() (lines []string) {
	for place, excerpt := range f {
		lines = append(lines, place+": "+excerpt)
	}
	slices.Sort(lines)
	return lines
}

func (w *world) newSearch(text string) *search {
	dictionary, err := os.ReadFile("../../cluster/envelope/dictionary.txt")
	w.must(err)
	decoder, err := zstd.NewReader(nil, zstd.WithDecoderDictRaw(1, dictionary), zstd.WithDecoderConcurrency(1))
	w.must(err)
	return &search{world: w, text: []byte(text), zstd: decoder}
}

func (s *search) addSecret(secret []byte) {
	key, err := hkdf.Key(sha256.New, secret, nil, "conclave raft envelope", chacha20.KeySize+4)
	s.must(err)
	s.keys = append(s.keys, key)
}

func (s *search) directory(found findings, name, dir string) {
	s.must(filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			var content []byte
			content, err = os.ReadFile(path)
			s.bytes(found, name+strings.TrimPrefix(path, dir), append(content, entry.Name()...))
		}
		if errors.Is(err, fs.ErrNotExist) { // the node runs, and may just have renamed it
			found[name] = "a file has gone during the search"
			return nil
		}
		return err
	}))
}

func (s *search) dump(found findings, sql []byte) {
	for table := range bytes.SplitSeq(sql, []byte("\nCOPY public.")) {
		name, _, _ := bytes.Cut(table, []byte(" "))
		s.bytes(found, "table "+string(name), table)
	}
}

// bytes ignores the errors of decoders: it does not know where their input ends.
func (s *search) bytes(found findings, place string, data []byte) {
	if i := bytes.Index(data, s.text); i >= 0 {
		found[place] = fmt.Sprintf("%q", data[max(0, i-150):min(len(data), i+60)])
	}
	for rest := range occurrences(data, "\x1f\x8b\x08") {
		if r, err := gzip.NewReader(bytes.NewReader(rest)); err == nil {
			plain, _ := io.ReadAll(r)
			s.bytes(found, place+" gzip", plain)
		}
	}
	for rest := range occurrences(data, "\x28\xb5\x2f\xfd") {
		plain, _ := s.zstd.DecodeAll(rest, nil)
		s.bytes(found, place+" zstd", plain)
	}
	for _, key := range s.keys {
		for _, sealed := range bytes.Split(data, key[chacha20.KeySize:])[1:] {
			s.bytes(found, place+" envelope", s.decrypt(key[:chacha20.KeySize], sealed))
		}
	}
	for word := range bytes.FieldsFuncSeq(data, outsideBase64) {
		if len(word) <= len(s.text) {
			continue
		}
		plain, _ := base64.RawStdEncoding.AppendDecode(nil, word)
		s.bytes(found, place+" base64", plain)
		plain, _ = hex.AppendDecode(nil, bytes.TrimPrefix(word, []byte("x")))
		s.bytes(found, place+" hex", plain)
	}
}

// decrypt uses the bare stream cipher, which needs neither an envelope's label nor its length.
func (s *search) decrypt(key, sealed []byte) []byte {
	if len(sealed) < chacha20.NonceSizeX {
		return nil
	}
	cipher, err := chacha20.NewUnauthenticatedCipher(key, sealed[:chacha20.NonceSizeX])
	s.must(err)
	cipher.SetCounter(1) // RFC 8439 section 2.8
	plain := bytes.Clone(sealed[chacha20.NonceSizeX:])
	cipher.XORKeyStream(plain, plain)
	return plain
}

func outsideBase64(r rune) bool {
	return !('a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || r == '+' || r == '/')
}

// occurrences yields data from each occurrence of a magic number on.
func occurrences(data []byte, magic string) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for {
			i := bytes.Index(data, []byte(magic))
			if i < 0 || !yield(data[i:]) {
				return
			}
			data = data[i+1:]
		}
	}
}
