package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"syscall"
)

// pages of a mapped file, as of a search index or of a large program
type pages []byte

const (
	pageSize    = 4096
	pagesPerHit = 100
)

// writeFile leaves few pages unwritten at a time: the kernel can't take those back, and would kill a container that has too many.
func writeFile(name string, mib int) error {
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_SYNC, 0o644)
	if err != nil {
		return err
	}
	part := take(1 << 20)
	for i := 0; i < mib && err == nil; i++ {
		_, err = file.Write(part)
	}
	return errors.Join(err, file.Close())
}

// mapFile returns none without a name.
func mapFile(name string) pages {
	if name == "" {
		return nil
	}
	file, err := os.Open(name)
	if err == nil {
		var info os.FileInfo
		if info, err = file.Stat(); err == nil {
			var data []byte
			if data, err = syscall.Mmap(int(file.Fd()), 0, int(info.Size()), syscall.PROT_READ, syscall.MAP_SHARED); err == nil {
				return data
			}
		}
	}
	fmt.Fprintln(os.Stderr, "victim: mapping a file:", err)
	os.Exit(1)
	return nil
}

// read reads n pages in a row, from anywhere.
func (p pages) read(n int) (sum int) {
	all := len(p) / pageSize
	if all == 0 {
		return 0
	}
	for i, first := 0, rand.IntN(all); i < n; i++ {
		sum += int(p[(first+i)%all*pageSize])
	}
	return sum
}
