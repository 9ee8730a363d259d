package scenarios

import (
	"strings"
	"testing"
)

func TestFieldWrittenLikeAnUploadOfCurl(t *testing.T) {
	for body, want := range map[string]string{
		`multipart: {doc: "@r.pdf"}`:          `to upload the file, write {file: "r.pdf"}`,
		`multipart: {doc: {value: "@r.pdf"}}`: "",
		`multipart: {to: "@alice"}`:           "",
		`form: {doc: "@r.pdf"}`:               "",
	} {
		_, said := readKeys(shopURL+"hits: [{name: a, "+body+"}]", "errors < 1%")
		if !strings.Contains(said, want) || (want == "" && said != "") {
			t.Errorf("%s: got %q, want %q", body, said, want)
		}
	}
}
