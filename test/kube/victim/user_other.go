//go:build !linux

package main

import "errors"

func become(int) error { return errors.ErrUnsupported }
