//go:build !linux

package main

import "errors"

func floor(job) (int64, error) { return 0, errors.New("the floor needs Linux") }
