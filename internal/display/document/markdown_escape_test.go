package document

import "testing"

func TestEscapedTextMentionsNobodyAndLinksNothing(t *testing.T) {
	for text, want := range map[string]string{
		"create (@nestjs/core/router.js:31), called": "create (`@nestjs/core/router.js:31`), called",
		"write to ann@example.com.":                  "write to `ann@example.com`.",
		"302 to https://example.com:8443/a_b?c=1":    "302 to `https://example.com:8443/a_b?c=1`",
		"see WWW.example.com":                        "see `WWW.example.com`",
		"closes #12, shop/web#3, !4 and GH-5":        "closes `#12`, `shop/web#3`, `!4` and `GH-5`",
		"`@all`":                                     "&#96;`@all`&#96;",
		"@a|@b":                                      "`@a`&#124;`@b`",
		"::error::@all":                              "&#58;&#58;error&#58;&#58;`@all`",
		"it costs $3.56, and p99 < 10 ms!":           "it costs &#36;3.56, and p99 &lt; 10 ms!",
	} {
		if got := Escape(text); got != want {
			t.Errorf("Escape(%q) = %q, want %q", text, got, want)
		}
	}
}
