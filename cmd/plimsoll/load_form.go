package main

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/scenarios"
)

// setForm gives the hit the multipart body that the flags -F describe.
func (q *quickHit) setForm(hit *scenarios.Hit) error {
	if len(q.Body) > 0 || scenarios.Protocol(q.Protocol) == scenarios.GRPCP {
		return errors.New("it is the whole body of an HTTP request; remove --data, or --protocol grpc")
	}
	var fields []scenarios.FormField
	for _, text := range q.Form {
		field, err := q.formField(text)
		if err != nil {
			return err
		}
		fields = append(fields, field)
	}
	hit.SetMultipart(fields)
	return nil
}

// lastFormOption finds curl's ";type=image/png" or ";filename=a.png" at the end of a value.
var lastFormOption = regexp.MustCompile(`(?s)^(.*);\s*(type|filename)=(.*)$`)

// formField reads NAME=VALUE, NAME=@FILE for an upload, or NAME=<FILE for a value that is in a file, as curl does.
func (q *quickHit) formField(text string) (scenarios.FormField, error) {
	name, value, found := strings.Cut(text, "=")
	if !found || name == "" { // the text may be secret
		return scenarios.FormField{}, errors.New("a field has no name; write NAME=VALUE or NAME=@FILE")
	}
	options := map[string]string{}
	for m := lastFormOption.FindStringSubmatch(value); m != nil; m = lastFormOption.FindStringSubmatch(value) {
		value = m[1]
		options[m[2]] = strings.Trim(m[3], `"`)
	}
	field := scenarios.FormField{Name: name, Value: value}
	if strings.HasPrefix(value, "@") || strings.HasPrefix(value, "<") {
		path := strings.Trim(value[1:], `"`)
		content, err := input.ReadBytes(path, q.stdin, input.MaxDataFile)
		if err != nil {
			return field, err
		}
		if field.Value = scenarios.Literal(string(content)); value[0] == '@' {
			field = scenarios.FileField(name, path, content)
		}
	}
	if filename, given := options["filename"]; given {
		field.Filename = filename
	}
	if contentType, given := options["type"]; given {
		field.ContentType = contentType
	}
	if strings.ContainsAny(field.ContentType, "\r\n") {
		return field, fmt.Errorf("the type of %s holds a line end, which can't be sent", name)
	}
	return field, nil
}
