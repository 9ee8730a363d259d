package scenarios

import "fmt"

// Users send back the cookies that they were given. Each hit belongs to one of them; they do not change when it is sent.
type Users struct {
	// Count is shared out among replicas and load generators.
	Count int `json:"count"`
	// HitsPerVisit is after how many hits a user forgets its cookies.
	HitsPerVisit int `json:"hits_per_visit"`
}

// MostUsers is the largest Users.Count.
const MostUsers = 100_000

func usersValue(u *Users) value {
	return object(u, "traffic.users", func() []field {
		return []field{
			must(field{key: "count", value: scalar(&u.Count, whole(1, MostUsers)),
				doc: "The number of simulated users, divided among replicas and load generators. A user keeps at most 8 KiB of cookies, and a load generator at most 32 MiB."}),
			must(field{key: "hits_per_visit", value: scalar(&u.HitsPerVisit, whole(1, 1_000_000_000)),
				doc: "After this many requests a user forgets its cookies, and begins a new visit. At 100/s, a value of 20 creates 5 sessions a second."}),
		}
	})
}

// defaultUsers returns about 200 users, of whom each account of the log-in has the same number. l may be nil.
func defaultUsers(l *Login) *Users {
	const usual = 200
	accounts := 1
	if l != nil && l.Hit.Data != nil {
		accounts = max(len(l.Hit.Data.Rows), 1)
	}
	return &Users{Count: min((usual+accounts-1)/accounts*accounts, MostUsers), HitsPerVisit: 20}
}

// finishUsers gives users to HTTP traffic that has neither users nor the session of a log-in. Without them, a service
// might keep a session for each request.
func (r *reader) finishUsers(t *Traffic) {
	hasSession := t.Login != nil && len(t.Login.Save) == 0
	switch {
	case t.Users == nil && !hasSession && len(t.Command) == 0 && t.Protocol != GRPCP:
		t.Users = defaultUsers(t.Login)
	case t.Users != nil && t.Login == nil && t.Users.HitsPerVisit == 1: // no cookie is ever sent back
		t.Users = nil
	case t.Users == nil:
	case len(t.Command) > 0:
		r.problem(r.at(&t.Users), "the command sends the requests, so Plimsoll can't add cookies to them; remove this, and keep cookies in the command's own test")
	case t.Protocol == GRPCP && r.sound(&t.Protocol):
		r.problem(r.at(&t.Users), "users send cookies back, and grpc has none; remove this, or send a token from traffic.login")
	}
}

// CookieWarning is for a load in which fresh of all replies set a new cookie of that name. It is empty unless most did. sentBack is
// true if the load had Users.
func CookieWarning(cookie string, fresh, all int64, sentBack bool) string {
	if all <= 0 || 2*fresh <= all {
		return ""
	}
	seen := fmt.Sprintf("%d%% of the replies set a new cookie %s", 100*fresh/all, cookie)
	if sentBack {
		return seen + ", although traffic.users send theirs back: the service changes it with each reply, or it keeps a session for nearly each request. " +
			"If users had only a request or two each, lower traffic.users.count or raise hits_per_visit"
	}
	return seen + ": the service may keep a session for each request, and so need more memory than with real users. " +
		"To send cookies back, add this line under `traffic:` in the scenario file, with your own numbers: `users: {count: 200, hits_per_visit: 20}`"
}
