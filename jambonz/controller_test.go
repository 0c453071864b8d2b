package jambonz

import (
	"testing"
	"time"
)

func TestLateDigitsAnswerTheCall(t *testing.T) {
	if !isFree(1, earlyDigitTime) || isFree(1, earlyDigitTime+time.Second) {
		t.Errorf("a digit must answer the call after %v, and not before", earlyDigitTime)
	}
}
