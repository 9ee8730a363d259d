package scenarios

import (
	"encoding/base64"
	"strings"
)

// Function changes a value on its way into a hit: {{json .name}}, or {{.name | json}}. The empty one changes nothing.
type Function string

const (
	urlPathFunction  Function = "urlpath"      // for one segment of a path
	urlQueryFunction Function = "urlquery"     // for a name or value of a query
	formFunction     Function = "form"         // for a name or value of a form
	jsonFunction     Function = "json"         // for text between the quotes of a JSON string
	Base64Decode     Function = "base64decode" // for a binary body in a data file
	rawFunction      Function = "raw"          // for a value that is escaped already; it gets no warning
	// escapeSpace is for values in a path that have no other function: white space would end the request target.
	escapeSpace Function = "space"
)

func functionNames() []string {
	return []string{string(urlPathFunction), string(urlQueryFunction), string(formFunction), string(jsonFunction),
		string(Base64Decode), string(rawFunction)}
}

// Append allocates only if dst must grow. Base64Decode leaves out what it can't decode.
func (f Function) Append(dst []byte, value string) []byte {
	switch f {
	case "", rawFunction:
		return append(dst, value...)
	case Base64Decode:
		var part [partSize]byte
		for value = strings.TrimRight(value, "="); value != ""; {
			n := copy(part[:], value)
			dst, _ = base64.RawStdEncoding.AppendDecode(dst, part[:n])
			value = value[n:]
		}
		return dst
	}
	const hex = "0123456789ABCDEF"
	for i := range len(value) {
		switch c := value[i]; {
		case f == jsonFunction && (c == '"' || c == '\\'):
			dst = append(dst, '\\', c)
		case f == jsonFunction && c < ' ':
			dst = append(dst, '\\', 'u', '0', '0', hex[c>>4], hex[c&15])
		case f == jsonFunction, f == escapeSpace && c > ' ' && c != 0x7f, unreserved(c):
			dst = append(dst, c)
		case c == ' ' && (f == urlQueryFunction || f == formFunction):
			dst = append(dst, '+')
		default:
			dst = append(dst, '%', hex[c>>4], hex[c&15])
		}
	}
	return dst
}

// partSize is a multiple of the four letters that base64 decodes at once.
const partSize = 64

// Length is how many bytes Append adds. It does not allocate.
func (f Function) Length(value string) int {
	if f == "" || f == rawFunction {
		return len(value)
	}
	var room [len(`\u0000`) * partSize]byte
	length := 0
	for value != "" {
		n := min(len(value), partSize)
		length, value = length+len(f.Append(room[:0], value[:n])), value[n:]
	}
	return length
}

// unreserved characters mean nothing in any part of a URL (RFC 3986 2.3).
func unreserved(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' || c == '-' || c == '.' || c == '_' || c == '~'
}
