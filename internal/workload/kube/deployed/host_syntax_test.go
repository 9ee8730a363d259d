package deployed

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func TestHostsInSettings(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{
		{"DB_HOST", "db", "db"},
		{"PGHOST", "DB.Production.", "db.production"},
		{"dbHostRead", "10.1.2.3", "10.1.2.3"},
		{"host", "ledger-db\n", "ledger-db"},
		{"-h", "db.production", "db.production"},
		{"DB", "db.production", "db.production"},
		{"X", "db.production.svc", "db.production.svc"},
		{"X", "prod-db.rds.example.com", "prod-db.rds.example.com"},
		{"X", "db:5432", "db"},
		{"nginx.conf", "upstream shop {\n  server api;\n}\nserver {", "api"},
		{"Caddyfile", "reverse_proxy api", "api"},
		{"X", "postgres://app:pw@db.shop:5432/ledger?sslmode=require", "db.shop"},
		{"X", "postgres://app@db/ledger?application_name=a@b.example.com", "db"},
		{"X", "postgres:///ledger?host=db.production", "db.production"},
		{"X", "postgres://$(USER):$(PW)@db:${PORT}/x", "db"},
		{"X", "redis://:pw@[fd00::1]:6379/0", "fd00::1"},
		{"X", "mongodb://u:p@a:27017,b:27017/x?replicaSet=r", "a b"},
		{"X", "https://a.example.com/x?mail=me@b.example.com,http://c/@d", "a.example.com c"},
		{"X", "dns:///cart.production:7070", "cart.production"},
		{"X", "jdbc:postgresql://db/ledger?user=a&password=p@ss", "db"},
		{"X", "jdbc:mysql:replication://a,b/ledger", "a b"},
		{"X", "jdbc:sqlserver://db:1433;user=a;password=p@ss.word", "db"},
		{"X", "jdbc:oracle:thin:scott/tiger@db:1521:ORCL", "db"},
		{"X", "jdbc:oracle:thin:@//db/orcl", "db"},
		{"X", "jdbc:oracle:thin:@(DESCRIPTION=(ADDRESS=(PROTOCOL=TCP)(HOST=db)(PORT=1521)))", "db"},
		{"X", "app:p@ss@tcp(db:3306)/ledger", "db"},
		{"X", "host=db port=5432 user=app password='host=no way'", "db"},
		{"X", "mysql:host=db;dbname=x", "db"},
		{"X", "Server=tcp:db,1433;User ID=a;Password=x.example.com;", "db"},
		{"X", `Data Source=db\main;Initial Catalog=x`, "db"},
		{"X", "cache.example.net:6380,password=x,ssl=True", "cache.example.net"},
		{"KAFKA_BOOTSTRAP_SERVERS", "a:9092, b:9092", "a b"},
		{"JAVA_OPTS", "-Xmx1g -Dspring.redis.host=cache -Ddb.url=jdbc:mysql://db/x", "db cache"},
		{"", "until nc -z -w 2 db 5432; do sleep 1; done; run --db-host cache --password a.b.example.com", "cache db"},
		{"", "--instances=shop-prod:europe-west1:main=tcp:5432", "shop-prod:europe-west1:main"},
		{"X", "$(POD).db.production.svc:5432", "db.production.svc"},
		{"AUTH", "auth.production.svc:8080", "auth.production.svc"},
		{"DB_SECRET", "postgres://u:p@db/x", "db"},
		{"a.json", `{"db":{"host":"db","password":"a.b.example.com"},"url":"http://api","to":"a@b.io"}`, "api db"},
		{"a.yaml", "db:\n  host: db # main\n  password: x db:5432\nhosts:\n  - a\n  - b.production\n# host: old",
			"db a b.production"},
		{"X", `{"uid":1,"auth":{"host":"a"}} {user: anna, host: b}`, "a b"},
		{"X", "https://api:8443/users/me@b.example.com", "api"},
		{"a.toml", `hosts = ["a", "b"]`, "a b"},
		{"a.xml", "<a xmlns=\"http://www.w3.org/x\">\n<host>db</host>", "db"},
		{"a.php", "define('DB_HOST', 'db');\n'server' => 'cache',", "db cache"},
		{"vhost.conf", "listen 80;\nproxy_pass http://api.production;", "api.production"},
		{"DB_HOST_MASTER", "db.production", "db.production"},
		{"PGHOST_STANDBY_2", "10.1.2.3", "10.1.2.3"},
		{"dbServerReports", "db-0.db.production", "db-0.db.production"},
		{"", "mysql -uroot -hdb <schema.sql; tool -hcache.production", "db cache.production"},
		{"", "until nslookup -timeout=1 db; do echo nslookup failed; done", "db"},
		{"redis.conf", "replicaof cache 6379\nsentinel monitor main 10.1.2.3 6379 2", "cache 10.1.2.3"},
		{"X", "postgres:///r?host=/cloudsql/shop-prod:europe-west1:main", "shop-prod:europe-west1:main"},
		{"X", "a:b@unix(/cloudsql/shop-prod:europe-west1:main)/r", "shop-prod:europe-west1:main"},
		{"X", "postgres:///r?host=%2Fcloudsql%2Fshop-prod%3Aeurope-west1%3Amain", "shop-prod:europe-west1:main"},
		{"STORE", "10.1.2.3", "10.1.2.3"},
		{"STORE", "[fd00::1]:5432", "fd00::1"},
		{"X", "jdbc:mysql://address=(host=db)(port=3306)/x", "db"},
		{"a.properties", `url=jdbc\:postgresql\://db\:5432/x`, "db"},
		{"a.json", `{"u":"postgres:\/\/db\/x"}`, "db"},
		{"a.xml", `<add key="host" value="db"/><property name="password" value="a.b.example.com"/>`, "db"},
		{"a.conf", "host db\nhost all all 10.0.0.0/8 md5", "db"},

		{"VERSION", "1.2.3.4", ""},
		{"HOST", "0.0.0.0", ""},
		{"ALLOWED_HOSTS_EXTRA", "shop.production", ""},
		{"HOST_CIDR", "10.0.0.0/8", ""},
		{"kafka-server.properties", "log.level = info", ""},
		{"", "redis-server --replicaof no one; mysql -h 127.0.0.1; df -h; tool -help", ""},
		{"X", "http://localhost:8080 http://127.0.0.1 file:///a sqlite:///a.db s3://bucket/a", ""},
		{"ALLOWED_HOSTS", "shop.example.com", ""},
		{"DATABASE", "ledger", ""},
		{"DATABASE", "ledger.db", ""},
		{"DJANGO_SETTINGS_MODULE", "config.production", ""},
		{"X", "app.kubernetes.io/name=web com.example.Main 12:30 v1.2.3 registry.example.com/web:1", ""},
		{"EMAIL_ADDRESS", "me@mail.example.com", ""},
		{"DB_HOST", "${DB_HOST}", ""},
		{"DB_HOST", "CHANGE_ME", ""},
		{"DB_PASSWORD", "http://a.b.example.com:5432", ""},
		{"API_KEY", "a.b.example.com", ""},
		{"BASIC_AUTH", "admin:5432", ""},
		{"OTP_SEED", "abcdef", ""},
		{"WEBHOOK_URL", "abcdef", ""},
	} {
		for _, secret := range []bool{false, true} {
			if got := strings.Join(HostsIn(c.name, c.text, secret), " "); got != c.want {
				t.Errorf("%s=%s (secret: %t) names %q, want %q", c.name, c.text, secret, got, c.want)
			}
		}
	}
}

func TestADoubtfulWordIsNoHostInASecret(t *testing.T) {
	for name, text := range map[string]string{"CART": "cart:7070", "CART_ADDRESS": "cart"} {
		if got := HostsIn(name, text, false); !slices.Equal(got, []string{"cart"}) {
			t.Errorf("the plain setting %s names %q", name, got)
		}
		if got := HostsIn(name, text, true); len(got) > 0 {
			t.Errorf("%s of a Secret names %q", name, got)
		}
	}
}

func TestNoPartOfAPasswordIsTakenForAHost(t *testing.T) {
	const characters = "abcxyzABC0123456789@:/#?!$%^&*()-_+.,~"
	random := rand.New(rand.NewPCG(1, 2))
	for range 150 {
		password := make([]byte, 1+random.IntN(16))
		for i := range password {
			password[i] = characters[random.IntN(len(characters))]
		}
		for _, form := range []string{
			"postgres://anna:PW@db.production:5432/ledger?sslmode=require",
			"https://anna:PW@db.production",
			"anna:PW@tcp(db.production:3306)/ledger",
			"Server=db.production;User ID=anna;Password=PW;",
			"password=PW host=db.production",
			`{"password": "PW", "host": "db.production"}`,
		} {
			text := strings.Replace(form, "PW", string(password), 1)
			if got := HostsIn("DATABASE_URL", text, true); !slices.Equal(got, []string{"db.production"}) {
				t.Errorf("%s names %q", text, got)
			}
		}
	}
}

func FuzzHostsIn(f *testing.F) {
	f.Add("URL", "postgres://a:b@db:5432/x?host=c")
	f.Add("a.yaml", "hosts:\n- a\npassword: b\nx=a:b@tcp(c:1)/d")
	f.Fuzz(func(t *testing.T, name, text string) {
		for _, host := range HostsIn(name, text, true) {
			if host == "" || strings.ContainsAny(host, "@/=$,% \n") {
				t.Errorf("%q is no host", host)
			}
		}
	})
}
