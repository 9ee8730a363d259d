package main

import (
	"errors"
	"os"
	"syscall"
)

// become starts this program again as another user and group, as gosu does. It returns only an error.
func become(id int) error {
	if err := errors.Join(syscall.Setgid(id), syscall.Setuid(id)); err != nil {
		return err
	}
	return syscall.Exec("/proc/self/exe", os.Args, os.Environ())
}
