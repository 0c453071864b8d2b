package personal

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// Kind is the type of a subject.
type Kind string

// The kinds. A user is a SIP user, or a person of the portal.
const (
	Number   Kind = "number"
	User     Kind = "user"
	Customer Kind = "customer"
)

// Subject says whose data is meant. Its JSON is the stored format.
type Subject struct {
	Kind Kind `json:"kind"`
	// Customer limits the reach to that customer's data; empty: all data.
	Customer store.CustomerID `json:"customer,omitempty"`
	// Home is a user's customer. In the data of others, the same name is somebody else's.
	Home store.CustomerID `json:"home,omitempty"`
	// ByOperator is set for an operator's request. Only that finds withheld numbers, because anybody else could unmask a caller by
	// trying numbers, and only that changes the operator's own entries.
	ByOperator bool     `json:"seesWithheld,omitempty"`
	Salt       Salt     `json:"salt,omitempty"`
	Digests    []uint64 `json:"digests,omitempty"` // sorted
	// Local are the Digests of names within a SIP domain, such as 101. They mean the user only in the records of its Home.
	Local    []uint64 `json:"local,omitempty"`
	Dialling Dialling `json:"dialling,omitzero"`
	// Clues speed up a search, and may be missing. A tombstone is stored without them.
	Clues Clues `json:"-"`
}

// Salt makes the digests of one installation differ from those of others.
type Salt string

// class keeps equal texts with different meanings apart.
type class byte

const numberClass, nameClass, keyClass, fullNameClass, reassignedClass, longerNameClass class = '#', 'n', 'k', 'f', 'r', 'l'

func (s Salt) digest(c class, text string) uint64 {
	sum := sha256.Sum256(append(append(append(make([]byte, 0, 128), s...), byte(c)), text...))
	return binary.BigEndian.Uint64(sum[:])
}

// Number returns the subject for a number as a person has typed it. The error is store.ErrInvalid.
func (s Salt) Number(country telephone.Country, typed string) (Subject, error) {
	forms, err := Notations(country, typed)
	return Subject{Kind: Number, Salt: s}.with(numberClass, forms...), err
}

// Notations returns those in which records may have a typed number, beginning with the international one. The error is store.ErrInvalid.
func Notations(country telephone.Country, typed string) ([]string, error) {
	text := userPart(strings.TrimSpace(typed))
	if rest, abroad := strings.CutPrefix(text, "00"); abroad && country.Code() == "" {
		text = "+" + rest
	}
	key, err := country.Typed(text)
	if err != nil {
		return nil, refusal.Mark(fmt.Errorf("%w number: %w", store.ErrInvalid, err), "number", "phone-number")
	}
	if len(key) < minDigits || len(key) > maxDigits {
		return nil, refusal.Mark(
			fmt.Errorf("%w number: write a whole one, of %d to %d digits; an extension is not one, so name its user or customer",
				store.ErrInvalid, minDigits, maxDigits), "number", "phone-number")
	}
	return slices.AppendSeq([]string{"+" + key, "00" + key, "011" + key}, country.Read("+"+key).Forms()), nil
}

// User returns the subject for a user. key is its store.SIPUser.Key or store.PersonID, and may be unknown.
func (s Salt) User(home store.CustomerID, key string, names ...string) Subject {
	return Subject{Kind: User, Home: home, Salt: s}.with(keyClass, key).with(nameClass, names...)
}

// AlsoNamed returns the subject with one more name.
func (s Subject) AlsoNamed(name string) Subject { return s.with(nameClass, name) }

// AlsoLocallyNamed is AlsoNamed for a name within a SIP domain. A name that the subject has had without a domain stays global.
func (s Subject) AlsoLocallyNamed(name string) Subject {
	s.Local = append(slices.Clip(s.Local), s.Salt.digest(nameClass, name))
	return s.AlsoNamed(name)
}

// In returns the subject as a record that it Reaches can name it. One without a customer may be about any namesake.
func (s Subject) In(customer store.CustomerID, key string) Subject {
	if len(s.Local) == 0 || customer != "" || s.HasKey(key) {
		return s
	}
	s.Digests = slices.Clone(s.Digests)
	for _, local := range s.Local {
		if i, found := slices.BinarySearch(s.Digests, local); found {
			s.Digests = slices.Delete(s.Digests, i, i+1)
		}
	}
	s.Local = nil
	return s
}

// Reassigned returns the subject with the note that dialling one of its former names now reaches somebody else.
func (s Subject) Reassigned(name string) Subject { return s.with(reassignedClass, name) }

func (s Subject) with(c class, texts ...string) Subject {
	s.Digests = slices.Clone(s.Digests)
	for _, text := range texts {
		if text != "" {
			s.Digests = append(s.Digests, s.Salt.digest(c, text))
			s.Clues = s.Clues.with(c, text)
		}
	}
	slices.Sort(s.Digests)
	return s
}

func (s Subject) has(c class, text string) bool {
	_, found := slices.BinarySearch(s.Digests, s.Salt.digest(c, text))
	return found
}

func (s Subject) hasAny(c class, texts iter.Seq[string]) bool {
	for text := range texts {
		if s.has(c, text) {
			return true
		}
	}
	return false
}

func (s Subject) isDialled(c class, text string) bool {
	return s.hasAny(c, slices.Values(s.Dialling.parties(text)))
}

// Reaches reports whether a record may be the subject's. Its customer and its user's key may be empty.
func (s Subject) Reaches(customer store.CustomerID, key string) bool {
	if s.Customer != "" {
		return customer == s.Customer
	}
	return s.Home == "" || customer == "" || customer == s.Home || s.HasKey(key)
}

// HasKey reports whether a user's key is the subject's.
func (s Subject) HasKey(key string) bool { return s.Kind == User && key != "" && s.has(keyClass, key) }

// Is reports whether a text has the subject's number, or is nothing but its name. Within its reach, a customer is everybody.
func (s Subject) Is(text string) bool {
	switch s.Kind {
	case Number:
		return s.hasAny(numberClass, s.Dialling.numbersIn(text))
	case User:
		return s.isDialled(nameClass, userPart(text))
	}
	return s.Kind == Customer
}

// IsDestination is Is for a text that is stored to be dialled later, such as a forwarding.
func (s Subject) IsDestination(text string) bool {
	return s.Is(text) && !s.isDialled(reassignedClass, userPart(text))
}

// Mentions is Is that also finds a name among other words.
func (s Subject) Mentions(text string) bool {
	if s.Kind == User {
		for word := range namesIn(text) {
			if s.isDialled(nameClass, word) {
				return true
			}
		}
	}
	return s.Is(text)
}
