package expect

import (
	"encoding/base64"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Planted puts secrets of its own, by a seed, into a text: one in place of each SECRET, and one in each of the shapes that a command
// line may give it in place of each ARGUMENTS, which stands in a YAML list.
func Planted(seed uint64, text string) (_ string, secrets []string) {
	random := rand.New(rand.NewPCG(seed, 0))
	text = regexp.MustCompile("ARGUMENTS").ReplaceAllStringFunc(text, func(string) string {
		shapes := []string{`"--password=SECRET"`, `"--token", "SECRET"`, `"--broker=amqp://app:SECRET@mq"`, `"-pSECRET"`, `"-a", "SECRET"`, `"SECRET"`,
			`"-Ddb.pass=SECRET"`, `"-XX:OnError=SECRET"`, `"app:SECRET@tcp(db)/shop"`, `"-w", "SECRET"`, `"KEY=SECRET exec java -Xmx64m --key 'SECRET'"`}
		random.Shuffle(len(shapes), func(i, j int) { shapes[i], shapes[j] = shapes[j], shapes[i] })
		return strings.Join(shapes, ", ")
	})
	return regexp.MustCompile("SECRET").ReplaceAllStringFunc(text, func(string) string {
		secrets = append(secrets, fmt.Sprintf("s%dx%x", len(secrets), random.Uint64()))
		return secrets[len(secrets)-1]
	}), secrets
}

// NoSecret searches what a run has printed, and all files in a folder, for the secrets as they are and in Base64.
func NoSecret(t *testing.T, folder, printed string, secrets ...string) {
	t.Helper()
	texts := map[string]string{"the output": printed}
	if err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			var text []byte
			text, err = os.ReadFile(path)
			texts[path] = string(text)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	for _, secret := range secrets {
		forms := []string{secret}
		for skip := range 3 {
			forms = append(forms, base64.StdEncoding.EncodeToString([]byte(secret[skip:skip+(len(secret)-skip)/3*3])))
		}
		for where, text := range texts {
			for _, form := range forms {
				if at := strings.Index(text, form); at >= 0 {
					t.Errorf("%s holds the secret %s: %q", where, secret, text[max(at-60, 0):at+len(form)])
				}
			}
		}
	}
}
