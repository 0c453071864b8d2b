package pack

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/soundfile"
)

// voice "speaks" a second of a loud tone at an odd rate, in the place of espeak-ng.
func voice(t *testing.T) Voice {
	t.Helper()
	pcm := make([]int16, 22050)
	for i := 3000; i < 18000; i++ {
		pcm[i] = int16(30000 * math.Sin(float64(i)/20))
	}
	name := filepath.Join(t.TempDir(), "tone.wav")
	if err := os.WriteFile(name, soundfile.WAV(pcm, 22050, true), 0o644); err != nil {
		t.Fatal(err)
	}
	return Voice{Command: `read text && [ "$text" ] && [ "$CONCLAVE_LANGUAGE" ] && cat ` + name}
}

func write(t *testing.T, name, content string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(content), 0o644); err != nil {
		t.Fatal(err)
	}
}

func build(t *testing.T, dir string, v Voice, again bool, want int) {
	t.Helper()
	n, err := Build(t.Context(), dir, "fr", v, again, func(int, int) {})
	if err != nil || n != want {
		t.Errorf("%d made, want %d, %v", n, want, err)
	}
}

func check(t *testing.T, dir string, missing int, old ...prompt.ID) {
	t.Helper()
	r, err := Check(dir, "fr")
	if err != nil || len(r.Missing) != missing || !slices.Equal(r.Old, old) {
		t.Errorf("%d missing, want %d; old %v, want %v; %v", len(r.Missing), missing, r.Old, old, err)
	}
}

// A language of the operator's own, from its first texts on.
func TestPackOfALanguage(t *testing.T) {
	dir, v, all := t.TempDir(), voice(t), len(prompt.Texts("en"))
	texts := filepath.Join(dir, "fr", prompt.TextsName)
	if _, err := Build(t.Context(), dir, "fr", v, false, nil); err == nil || !strings.Contains(err.Error(), texts) {
		t.Errorf("without texts: %v", err)
	}
	write(t, texts, "welcome\tBienvenue.\ngoodbye\tAu revoir.\nwrong-code\tCe code est faux.\n")
	write(t, filepath.Join(dir, "fr", "goodbye.wav"), "the voice of a speaker")
	check(t, dir, all-1)
	build(t, dir, v, false, 2)
	build(t, dir, v, false, 0)
	check(t, dir, all-3)

	write(t, texts, "welcome\tSoyez les bienvenus.\ngoodbye\tÀ bientôt.\nwrong-code\tCe code est faux.\n")
	check(t, dir, all-3, "welcome") // of the speaker nobody knows what he says
	build(t, dir, v, false, 1)
	build(t, dir, v, true, 2)
	if content, _ := os.ReadFile(filepath.Join(dir, "fr", "goodbye.wav")); string(content) != "the voice of a speaker" {
		t.Error("a recording from elsewhere was replaced")
	}
	_ = os.Remove(filepath.Join(dir, "fr", "goodbye.wav"))
	library, err := prompt.Load(os.DirFS(dir))
	if err != nil {
		t.Fatal(err)
	}
	clip := library.Clip("fr", prompt.Welcome, prompt.Wideband)
	sum := 0.0
	for _, s := range clip.PCM[2000:8000] {
		sum += float64(s) * float64(s)
	}
	if level := 10 * math.Log10(sum/6000/(1<<30)); math.Abs(level-soundfile.Speech) > 1 {
		t.Errorf("%.1f dBFS", level)
	}
	if d := clip.Duration().Seconds(); d < 0.68 || d > 0.82 {
		t.Errorf("%.2f s of 0.68", d)
	}
}

func TestProblemsAreReported(t *testing.T) {
	dir := t.TempDir()
	for command, want := range map[string]string{
		"echo no such voice >&2; exit 3": "fr/welcome: the voice",
		"cat":                            "not a sound file",
	} {
		write(t, filepath.Join(dir, "fr", prompt.TextsName), "welcome\tBienvenue.\n")
		if _, err := Build(t.Context(), dir, "fr", Voice{command}, false, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", command, err)
		}
	}
	write(t, filepath.Join(dir, "fr", prompt.TextsName), "welcom\tBienvenue.\n")
	if _, err := Check(dir, "fr"); err == nil || !strings.Contains(err.Error(), `"welcom"`) {
		t.Error(err)
	}
}

// English is complete without a folder, and has what is said otherwise there. A region lacks what its language
// lacks.
func TestEnglishAndRegions(t *testing.T) {
	dir := t.TempDir()
	r, err := Check(dir, "en")
	if err != nil || !r.Complete() {
		t.Errorf("%+v, %v", r, err)
	}
	write(t, filepath.Join(dir, "en", prompt.TextsName), "welcome\tHello.\n")
	if r, err = Check(dir, "en"); err != nil || fmt.Sprint(r.Missing) != "[welcome]" {
		t.Errorf("%+v, %v", r, err)
	}
	for _, text := range prompt.Texts("de")[1:] {
		write(t, filepath.Join(dir, "de", string(text.ID)+".wav"), "")
	}
	write(t, filepath.Join(dir, "de-at", "goodbye.wav"), "")
	if r, err = Check(dir, "de-at"); err != nil || fmt.Sprint(r.Missing) != "[welcome]" {
		t.Errorf("%+v, %v", r, err)
	}
	if _, begun, err := Languages(dir); err != nil || fmt.Sprint(begun) != "[de de-at en]" {
		t.Error(begun, err)
	}
}
