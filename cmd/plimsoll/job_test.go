package main

import (
	"testing"
)

func TestJobIsNoHostName(t *testing.T) {
	for text, refused := range map[string]bool{"job/pi": true, "cronjob/report": true, "http://job/pi": false, "job:8080/pi": false} {
		if _, err := parseTarget(text); refused != (err != nil) {
			t.Errorf("%s: %v", text, err)
		}
	}
}
