package main

import (
	"context"
	"encoding/base64"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

var nextTune = regexp.MustCompile(`(?m)^Next: plimsoll (tune [^#\n]*)`)

// tuneAsTold runs tune, and then the tune that its result names, if any. first-tune.log has the first of the two.
func (j *job) tuneAsTold(ctx context.Context) (e ending, remedy string, err error) {
	u := j.user
	u.app = j.app
	if e, err = u.run(ctx, j.folder, j.limit, "tune", "deploy/"+j.app.Name); err != nil || e.TimedOut {
		return e, "", err
	}
	result, err := os.ReadFile(filepath.Join(j.folder, "tune.txt"))
	next := nextTune.FindSubmatch(result)
	if next == nil || ctx.Err() != nil {
		return e, "", err
	}
	err = os.Rename(filepath.Join(j.folder, "tune.log"), filepath.Join(j.folder, "first-tune.log"))
	remedy = strings.TrimSpace(string(next[1]))
	e, again := u.run(ctx, j.folder, j.limit, strings.Fields(remedy)...)
	return e, remedy, errors.Join(err, again)
}

// authorization is the header of the application's test user; empty if it has none.
func (u user) authorization() string {
	if u.app.Login == nil {
		return ""
	}
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(u.app.Login.String()))
}
