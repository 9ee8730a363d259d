package deployed

import "testing"

func TestPathsAsThePodGetsThem(t *testing.T) {
	const key = "nginx.ingress.kubernetes.io/rewrite-target"
	var all Entrances
	for _, rule := range [][2]string{{"/api(/|$)(.*)", "/$2"}, {"/a", ""}, {"/two", "/x"}, {"/two", "/y"}} {
		e, err := (&Reader{}).entranceOf(t.Context(), rule[0], map[string]string{key: rule[1]})
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, e)
	}
	for logged, want := range map[string]string{
		"/api/items?page=2": "/items?page=2", "/api": "/", "/about": "/about", "/other": "", "/two": "",
	} {
		if got, ok := all.AsServed("", logged); ok != (want != "") || ok && got != want {
			t.Errorf("%s: got %q and %v, want %q", logged, got, ok, want)
		}
	}
	all[0].host, all[1].host = "*.partner.example", matcherArgument("Host(`shop.example`) && PathPrefix(`/a`)", "Host")
	for host, want := range map[string]string{"eu.partner.example": "/items", "shop.example": "/api/items", "": ""} {
		if got, _ := all.AsServed(host, "/api/items"); got != want {
			t.Errorf("for the host %q: got %q, want %q", host, got, want)
		}
	}
	if _, err := (&Reader{}).entranceOf(t.Context(), "/", map[string]string{key: "/v1$uri"}); err == nil {
		t.Error("a variable of nginx was taken for text")
	}
}

func TestARewriteToTheSamePathChangesNothing(t *testing.T) {
	const key = "nginx.ingress.kubernetes.io/rewrite-target"
	for _, c := range []struct{ path, target, want string }{
		{"/", "/", "/shop/items?page=2"},
		{"", "/", "/shop/items?page=2"},
		{"/shop", "/shop", "/shop/items?page=2"},
		{"/shop", "/", "/?page=2"},
	} {
		e, err := (&Reader{}).entranceOf(t.Context(), c.path, map[string]string{key: c.target})
		if got, _ := (Entrances{e}).AsServed("", "/shop/items?page=2"); got != c.want || err != nil {
			t.Errorf("%+v: got %q, %v", c, got, err)
		}
	}
}
