package roster

import "testing"

func TestMaskNumbers(t *testing.T) {
	for name, want := range map[string]string{
		"+4989123456": "***456", "089123456": "***456", "+1 (555) 010-99-87": "***987", "Conference of +4989123456": "Conference of ***456",
		"1001": "1001", "anonymous": "anonymous", "Ann 2 (browser)": "Ann 2 (browser)",
	} {
		if got := MaskNumbers(name); got != want {
			t.Errorf("%s is shown as %s, want %s", name, got, want)
		}
	}
}
