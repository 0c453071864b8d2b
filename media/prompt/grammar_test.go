package prompt

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// say returns the text of the prompts in a language.
func say(t *testing.T, lang string, ids []ID) string {
	t.Helper()
	var words []string
	for _, id := range ids {
		i := slices.IndexFunc(Texts(lang), func(text Text) bool { return text.ID == id })
		if i < 0 {
			t.Fatalf("%s: there is no text of %s", lang, id)
		}
		words = append(words, Texts(lang)[i].Text)
	}
	return strings.Join(words, " ")
}

// Each language says all that English says. Only the parts of times of the day differ.
func TestTextsAreComplete(t *testing.T) {
	for lang, without := range map[string][]ID{"de": {AM, PM, Oh}, "es": {Oh}} {
		for _, english := range Texts("en") {
			has := slices.ContainsFunc(Texts(lang), func(text Text) bool { return text.ID == english.ID })
			if has == slices.Contains(without, english.ID) {
				t.Errorf("%s has %s: %v", lang, english.ID, has)
			}
		}
	}
}

func TestNumbersInOtherLanguages(t *testing.T) {
	for lang, numbers := range map[string]map[int]string{
		"de": {0: "null", 1: "eins", 16: "sechzehn", 21: "einundzwanzig", 100: "hundert", 101: "hundert eins", 221: "zwei hundert einundzwanzig",
			1000: "tausend", 1001: "tausend eins", 2030: "zwei tausend dreißig", 9999: "neun tausend neun hundert neunundneunzig", 101_000: "hundert ein tausend"},
		"es": {0: "cero", 1: "uno", 16: "dieciséis", 21: "veintiuno", 31: "treinta y uno", 100: "cien", 101: "ciento uno", 500: "quinientos", 721: "setecientos veintiuno",
			1000: "mil", 1100: "mil cien", 2001: "dos mil uno", 21_000: "veintiún mil", 100_000: "cien mil", 101_000: "ciento un mil"},
	} {
		for n, want := range numbers {
			if got := say(t, lang, grammars[lang].number(n)); got != want {
				t.Errorf("%s: %d is %q, want %q", lang, n, got, want)
			}
		}
		for n := range 10_000 {
			say(t, lang, grammars[lang].counted(n))
			if got := value(grammars[lang].number(n)); got != n {
				t.Errorf("%s: %d is spoken as %d", lang, n, got)
			}
		}
	}
	for n, want := range map[int]string{2: "dos", 11: "once", 21: "veintiún", 101: "ciento un", 1041: "mil cuarenta y un"} {
		if got := say(t, "es", grammars["es"].counted(n)); got != want {
			t.Errorf("%d participantes: %q, want %q", n, got, want)
		}
	}
}

// value adds up what the prompts of a number say.
func value(ids []ID) (sum int) {
	part := 0
	for _, id := range ids {
		n, _ := strconv.Atoi(strings.TrimSuffix(strings.TrimPrefix(string(id), numberPrefix), beforeOfOne))
		switch id {
		case Thousand:
			sum, part = max(part, 1)*1000, 0
		case Hundred:
			part = max(part, 1) * 100
		case hundredAnd:
			part = 100
		default:
			part += n
		}
	}
	return sum + part
}

func TestTimesInOtherLanguages(t *testing.T) {
	at := func(month time.Month, day, hour, minute int) time.Time {
		return time.Date(2026, month, day, hour, minute, 0, 0, time.UTC)
	}
	for _, c := range []struct {
		at     time.Time
		de, es string
	}{
		{at(3, 3, 13, 5), "Dienstag dem dritten März um dreizehn Uhr fünf", "martes tres de marzo a la una y cinco de la tarde."},
		{at(12, 21, 0, 0), "Montag dem einundzwanzigsten Dezember um null Uhr", "lunes veintiuno de diciembre a las doce de la noche."},
		{at(8, 1, 1, 30), "Samstag dem ersten August um ein Uhr dreißig", "sábado uno de agosto a la una y treinta de la madrugada."},
		{at(5, 31, 9, 0), "Sonntag dem einunddreißigsten Mai um neun Uhr", "domingo treinta y uno de mayo a las nueve de la mañana."},
		{at(5, 30, 12, 15), "Samstag dem dreißigsten Mai um zwölf Uhr fünfzehn", "sábado treinta de mayo a las doce y quince del mediodía."},
	} {
		for lang, want := range map[string]string{"de": c.de, "es": c.es} {
			if got := say(t, lang, append(grammars[lang].date(c.at, false), grammars[lang].clock(c.at)...)); got != want {
				t.Errorf("%q, want %q", got, want)
			}
		}
	}
	if got := say(t, "es", grammars["es"].date(at(3, 3, 1, 1), true)); got != "martes tres de marzo de dos mil veintiséis" {
		t.Error(got)
	}
	if got := say(t, "de", grammars["de"].date(at(3, 3, 1, 1), true)); got != "Dienstag dem dritten März zwei tausend sechsundzwanzig um" {
		t.Error(got)
	}
}

// A language speaks by its grammar if it has all the words, and else as English does.
func TestGrammarNeedsItsWords(t *testing.T) {
	files := tree{}
	for _, id := range []ID{ThereAre, ParticipantsIn, "number-21", Hundred, Number1, "number-21-of", "hundred-and"} {
		files["es/"+string(id)+".wav"] = wavFile(8000, 1, wavePCM, 10)
	}
	l := with(t, files)
	if got, want := l.Count("es-MX", 121), []ID{ThereAre, "hundred-and", "number-21-of", ParticipantsIn}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	if got, want := l.Count("es", 122), []ID{ThereAre, Number1, Hundred, Number20, Number2, ParticipantsIn}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestReadTexts(t *testing.T) {
	got, err := ReadTexts(strings.NewReader("\ufeff# French\r\nwelcome\t Bienvenue. \r\n\r\n"))
	if err != nil || !slices.Equal(got, []Text{{Welcome, "Bienvenue."}}) {
		t.Errorf("%v, %v", got, err)
	}
	for _, wrong := range []string{"welcome Bienvenue", "welcome\t", "goodbye\ta\nwelcome\tb\nwelcome\tc"} {
		if _, err := ReadTexts(strings.NewReader(wrong)); err == nil || !strings.Contains(err.Error(), "line ") {
			t.Errorf("%q: %v", wrong, err)
		}
	}
}
