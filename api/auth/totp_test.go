package auth

import (
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"
)

func TestCodes(t *testing.T) {
	s, err := newTOTPSecret("ann@example.com")
	if err != nil || len(s.QR) < 21 || len(s.QR) != len(s.QR[0]) || !strings.HasPrefix(s.QR[0], "1111111") || !strings.Contains(s.URL, s.Text) {
		t.Fatalf("%v %+v", err, s)
	}
	now := time.Date(2026, 3, 1, 10, 0, 10, 0, time.UTC)
	code := func(at time.Time) string {
		text, err := totp.GenerateCode(s.Text, at)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	made, ok := checkTOTP(s.Text, " "+code(now)[:3]+" "+code(now)[3:], 0, now)
	if !ok {
		t.Error("the code of now is refused")
	}
	if _, ok := checkTOTP(s.Text, code(now), made, now); ok {
		t.Error("a code counts twice")
	}
	if _, ok := checkTOTP(s.Text, code(now.Add(totpStep*time.Second)), made, now); !ok {
		t.Error("a telephone may not be half a minute ahead")
	}
	for _, wrong := range []string{"", code(now.Add(-5 * time.Minute)), "000000000"} {
		if _, ok := checkTOTP(s.Text, wrong, 0, now); ok {
			t.Errorf("%q is taken", wrong)
		}
	}
}

func TestRecoveryCodesCountOnce(t *testing.T) {
	codes, hashes := newRecoveryCodes()
	rest, ok := useRecoveryCode(strings.ToUpper(codes[3])+" ", hashes)
	if !ok || len(rest) != len(codes)-1 {
		t.Fatalf("%v, %d are left", ok, len(rest))
	}
	if _, ok := useRecoveryCode(codes[3], rest); ok {
		t.Error("it counts twice")
	}
	if _, ok := useRecoveryCode("", rest); ok {
		t.Error("no code is one")
	}
}
