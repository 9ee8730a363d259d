package scenarios

import (
	"strings"
	"testing"
)

func TestSecretName(t *testing.T) {
	for want, names := range map[bool]string{
		true: `Authorization Cookie X-Api-Key X-Auth X-Auth-Key X-JWT-Assertion user[password] password1 Password pass userPass DB_PASS
			pass_confirmation jsessionid PHPSESSID X-CSRF X-Hub-Signature-256 Ocp-Apim-Subscription-Key otp_code client_secret sid`,
		false: `Accept Content-Type author passenger compass shipping AUTH_MODE SESSION_TIMEOUT JWT_ALGORITHM id key code Idempotency-Key design`,
	} {
		for name := range strings.FieldsSeq(names) {
			if SecretName(name) != want {
				t.Errorf("SecretName(%q) is %v", name, !want)
			}
		}
	}
}

func TestInitLeavesOutTheSecretsOfAProbe(t *testing.T) {
	w := Workload{Object: "deploy/web", Namespace: "shop", Replicas: 1, Port: 8080, Containers: []Container{{Name: "app"}}}
	for _, headers := range [][][2]string{{{"X-Api-Key", "made-up"}}, {{"X-Api-Key", "made-up"}, {"Accept", "*/*"}}} {
		text := InitObject(w, Guess{Path: "/", Rate: 1, SLOs: GuessedSLOs(), Headers: headers})
		file, err := Read("init.yaml", text, Environment{})
		if err != nil || len(file.Traffic.Hits[0].Headers) != len(headers)-1 ||
			strings.Contains(string(text), "made-up") || !strings.Contains(string(text), `"X-Api-Key": {env: X_API_KEY}`) {
			t.Errorf("%v\n%s", err, text)
		}
	}
}

func TestRecordedSaysWhatIsAssumed(t *testing.T) {
	w := Workload{Object: "deploy/web", Namespace: "shop", Replicas: 1, Port: 8080, Containers: []Container{{Name: "app"}}}
	probed := InitObject(w, Guess{Protocol: GRPCP, Path: "a.B/C", Rate: 1, SLOs: GuessedSLOs(), Assumed: []string{AssumedPath, AssumedRate}})
	for _, text := range [][]byte{probed, InitURL("http://shop.example"), InitCommand([]string{"serve"}, "")} {
		file, err := Read("init.yaml", Recorded{Hits: "    - name: a\n", AssumedRate: true}.In(text), Environment{})
		if err != nil || strings.Join(file.Traffic.Assumed, " ") != AssumedRate || file.Traffic.Protocol != HTTP1 {
			t.Errorf("%v: %+v", err, file.Traffic)
		}
	}
}
