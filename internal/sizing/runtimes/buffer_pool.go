package runtimes

import (
	"math"
	"regexp"
)

const (
	defaultChunk = 128 << 20
	// A pool of manyInstancesFrom or more has defaultInstances in MySQL 5.7 and 8.0. Later versions choose by the
	// node's cores, and have no more on up to 35 of them.
	manyInstancesFrom, defaultInstances = 1 << 30, 8
)

// mysqlPool is the size that MySQL gives its buffer pool: the next multiple of its chunk size times its instances.
// Worked: 1.5G in 8 instances of 128M chunks is 2G. Source: the MySQL manual, "Configuring InnoDB Buffer Pool Size".
func mysqlPool(s settings, written float64) float64 {
	instances := 1.0
	if written >= manyInstancesFrom {
		instances = s.sizeOr(`(?i:innodb.buffer.pool.instances)`, defaultInstances)
	}
	return inSteps(written, instances*s.sizeOr(chunkSize, defaultChunk))
}

const chunkSize = `(?i:innodb.buffer.pool.chunk.size)`

var mariaDBWithInstances, mariaDBWithChunks = regexp.MustCompile(`:10\.[2-4]\b`), regexp.MustCompile(`:10\.[5-7]\b`)

// mariaDBPool depends on the version, which only the tag of the image tells. MariaDB has one instance since 10.5. Since
// 10.8 its chunks follow the size of the pool, so that rounding adds next to nothing.
func mariaDBPool(s settings, written float64) float64 {
	switch {
	case mariaDBWithInstances.MatchString(s.image):
		return mysqlPool(s, written)
	case mariaDBWithChunks.MatchString(s.image):
		return inSteps(written, s.sizeOr(chunkSize, defaultChunk))
	}
	return inSteps(written, s.sizeOr(chunkSize, 1))
}

// inSteps rounds up. InnoDB makes its chunks smaller for a pool below one step.
func inSteps(size, step float64) float64 {
	if size < step {
		return size
	}
	return math.Ceil(size/step) * step
}
