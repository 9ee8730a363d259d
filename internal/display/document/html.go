package document

import (
	_ "embed"
	"fmt"
	"html/template"
	"regexp"
	"strings"
	"sync"

	"github.com/plimsoll/plimsoll/internal/display/printable"
)

//go:embed document.html
var source string

var templates = sync.OnceValues(func() (*template.Template, error) {
	funcs := template.FuncMap{
		"line": Prose, "plain": printable.Line, "rows": withRows, "cells": Table.cells, "amount": Table.isAmount,
	}
	return template.New("").Funcs(funcs).Parse(source)
})

// quoted matches a word of code between backticks.
var quoted = regexp.MustCompile("`([^`]+)`")

// Prose returns the text as harmless HTML, in which words between backticks are code.
func Prose(text string) template.HTML {
	escaped := template.HTMLEscapeString(printable.Line(text))
	return template.HTML(quoted.ReplaceAllString(escaped, "<code>$1</code>"))
}

// HTML draws all but the details, for a page that has the style sheet of the reports.
func (d Document) HTML() (template.HTML, error) { return draw("summary", d) }

// DetailsHTML draws the rest.
func (d Document) DetailsHTML() (template.HTML, error) { return draw("details", d.Details) }

// HTML draws the table.
func (t Table) HTML() (template.HTML, error) { return draw("table", t) }

func draw(name string, value any) (template.HTML, error) {
	var b strings.Builder
	t, err := templates()
	if err == nil {
		err = t.ExecuteTemplate(&b, name, value)
	}
	if err != nil {
		return "", fmt.Errorf("draw the %s: %w", name, err)
	}
	return template.HTML(b.String()), nil // the template has escaped it
}

type htmlCell struct {
	Lines       []string
	Class, Link string
}

func (t Table) cells(row int) (all []htmlCell) {
	for column, text := range t.Rows[row] {
		c := htmlCell{Lines: strings.Split(text, "\n"), Link: t.links[cell{row, column}]}
		if t.isAmount(column) {
			c.Class = "n"
		}
		if role, marked := t.roles[cell{row, column}]; marked {
			c.Class = strings.TrimSpace(c.Class + " " + role.String())
		}
		all = append(all, c)
	}
	return all
}
