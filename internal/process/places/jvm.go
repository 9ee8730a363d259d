package places

import (
	"bufio"
	"io"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
)

// OfJVM reads a class histogram, and returns the bytes of all objects and of each class. The total is nil if the
// histogram is not whole.
func OfJVM(histogram io.Reader) (total *scenarios.Bytes, classes Amounts) {
	classes = Amounts{}
	for lines := bufio.NewScanner(histogram); lines.Scan(); {
		words := strings.Fields(lines.Text()) // a rank, objects, bytes and a class; or "Total", objects and bytes
		if len(words) < 3 {
			continue
		}
		bytes, err := strconv.ParseInt(words[2], 10, 64)
		switch {
		case err != nil || bytes <= 0:
		case words[0] == "Total":
			return new(scenarios.Bytes(bytes)), classes
		case len(words) > 3 && !strings.Contains(words[3], "jdk.internal.vm.Filler"): // which only pads the heap
			classes.add(className(words[3]), "", float64(bytes))
		}
	}
	return nil, nil
}

// primitiveTypes are the types that the name of an array's class abbreviates.
var primitiveTypes = map[string]string{
	"B": "byte", "C": "char", "D": "double", "F": "float", "I": "int", "J": "long", "S": "short", "Z": "boolean",
}

// className returns a class as Java's source writes it, such as byte[] for [B, and without the address of a lambda.
func className(name string) string {
	name, _, _ = strings.Cut(name, "/")
	element, isArray := strings.CutPrefix(name, "[")
	switch {
	case !isArray:
		return name
	case primitiveTypes[element] != "":
		return primitiveTypes[element] + "[]"
	}
	return className(strings.TrimSuffix(strings.TrimPrefix(element, "L"), ";")) + "[]"
}
