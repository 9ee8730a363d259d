package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/test/oracle/apps/catalog"
)

// user has plimsoll installed, and nothing else of it.
type user struct {
	// installed holds the program, and the configuration that "plimsoll image" has left.
	installed                   string
	kubeconfig, commit, version string
	// app is the one whose paths, rate and log-in the user knows.
	app catalog.App
}

// install does what the user of an unreleased build does once: make its image, and load it into the cluster.
func install(o options) (u user, err error) {
	if o.kubeconfig == "" {
		return u, errors.New("-kubeconfig is missing; test/oracle/apps/prove.sh makes one")
	}
	u.installed = filepath.Join(o.results, "installed")
	if u.kubeconfig, err = filepath.Abs(o.kubeconfig); err != nil {
		return u, err
	}
	if u.commit, err = output("git", "describe", "--always", "--dirty", "--exclude=*"); err != nil {
		return u, err
	}
	if err := os.RemoveAll(u.installed); err != nil {
		return u, err
	}
	program, archive := filepath.Join(u.installed, "plimsoll"), filepath.Join(u.installed, "image.tar")
	defer os.Remove(archive)
	for _, command := range [][]string{
		{"install", "-D", o.plimsoll, program}, // a copy, which a build during the run can't replace
		{"env", "XDG_CONFIG_HOME=" + filepath.Join(u.installed, "config"), program, "image", "-o", archive},
		{"ctr", "images", "import", "--local", archive},
	} {
		if _, err := output(command[0], command[1:]...); err != nil {
			return u, err
		}
	}
	u.version, err = output(program, "version")
	return u, err
}

// moveIn empties the folder of an application. Its configuration gets only the name of the image, for which plimsoll
// has no environment variable.
func (u user) moveIn(folder string) error {
	if err := os.RemoveAll(folder); err != nil {
		return err
	}
	const images = "config/plimsoll/images"
	return errors.Join(
		os.MkdirAll(filepath.Join(folder, "work"), 0o755),
		os.MkdirAll(filepath.Join(folder, "home"), 0o755),
		os.CopyFS(filepath.Join(folder, images), os.DirFS(filepath.Join(u.installed, images))))
}

func (u user) environment(folder string) []string {
	return []string{
		"PATH=" + u.installed + ":" + os.Getenv("PATH"),
		"HOME=" + filepath.Join(folder, "home"),
		"XDG_CONFIG_HOME=" + filepath.Join(folder, "config"),
		"KUBECONFIG=" + u.kubeconfig,
		"GIT_CEILING_DIRECTORIES=" + folder, // the user is not in our checkout
		"TERM=dumb",                         // lines, not the full screen
		"SHELL=/bin/sh",
		"AUTHORIZATION=" + u.authorization(),
	}
}

func output(program string, args ...string) (string, error) {
	var complaint bytes.Buffer
	c := exec.Command(program, args...)
	c.Stderr = &complaint
	text, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", c, err, bytes.TrimSpace(complaint.Bytes()))
	}
	return strings.TrimSpace(string(text)), nil
}
