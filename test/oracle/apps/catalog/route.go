package catalog

import (
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
)

type route struct {
	weight int
	// path may have {20} for a number from 1 to 20, {a|b} for one of these words, and {=} for the same again.
	path string
}

var blank = regexp.MustCompile(`\{.*?\}`)

// Path draws a route by its weight, and fills it in.
func (a App) Path() string {
	var drawn route
	sum := 0
	for _, r := range a.routes {
		if sum += r.weight; rand.IntN(sum) < r.weight {
			drawn = r
		}
	}
	return drawn.filled()
}

// UsualPaths has one for each route with a tenth of the visits or more, as its owner would name them.
func (a App) UsualPaths() (all []string) {
	for _, r := range a.routes {
		if r.weight >= 10 {
			all = append(all, r.filled())
		}
	}
	return all
}

func (r route) filled() string {
	var last string
	return blank.ReplaceAllStringFunc(r.path, func(text string) string {
		text = strings.Trim(text, "{}")
		if most, err := strconv.Atoi(text); err == nil {
			last = strconv.Itoa(1 + rand.IntN(most))
		} else if text != "=" {
			words := strings.Split(text, "|")
			last = words[rand.IntN(len(words))]
		}
		return last
	})
}
