package runlog

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/plimsoll/plimsoll/internal/input/packed"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/store/oldkeys"
	"github.com/plimsoll/plimsoll/trial"
)

// payload is one record; exactly one field is set.
type payload struct {
	Header      *Header      `json:"header,omitempty"`
	Trial       *trial.Trial `json:"trial,omitempty"`
	Extra       *trial.Trial `json:"extra,omitempty"`
	Result      *trial.Step  `json:"result,omitempty"`
	Coexistence []byte       `json:"beside,omitempty"`
	Report      []byte       `json:"report,omitempty"`
}

func encode(p payload) ([]byte, error) {
	b, err := packed.Encode(p)
	if err != nil {
		return nil, fmt.Errorf("encode record: %w", err)
	}
	return b, nil
}

func decode(b []byte) (p payload, err error) {
	if err := packed.Decode(b, &p); err != nil {
		return payload{}, err
	}
	set := count(p.Header != nil, p.Trial != nil, p.Extra != nil, p.Result != nil, len(p.Coexistence) > 0, len(p.Report) > 0)
	if set != 1 {
		return payload{}, fmt.Errorf("a record must hold one thing, such as a header, a trial or a result, but this one holds %d", set)
	}
	if p.Header != nil {
		p.Header.Started, p.Header.Command = p.Header.Started.UTC(), cmp.Or(p.Header.Command, Tune)
	}
	if t := cmp.Or(p.Trial, p.Extra); t != nil {
		t.Observation.Start = t.Observation.Start.UTC()
	}
	if p.Result != nil && p.Result.Result == nil {
		return payload{}, errors.New("the result record holds no result")
	}
	return p, nil
}

func count(flags ...bool) int {
	return lists.Count(flags, func(isSet bool) bool { return isSet })
}

// formatOf returns the format that a header names, or errNewerFormat. It reads no other field, because those may have
// changed.
func formatOf(header []byte) (int, error) {
	var v struct {
		Header struct {
			Format   int    `json:"format_version"`
			Plimsoll string `json:"plimsoll_version"`
		} `json:"header"`
	}
	if err := packed.Decode(header, &v); err != nil {
		return 0, err
	}
	if v.Header.Format > formatVersion {
		return 0, fmt.Errorf("%w: format %d by plimsoll %q; this one reads up to %d", errNewerFormat, v.Header.Format,
			v.Header.Plimsoll, formatVersion)
	}
	return v.Header.Format, nil
}

// assemble decodes payloads, at least one. After an error, end is the index of the record that caused it.
func assemble(payloads [][]byte) (c Contents, end int, err error) {
	format, err := formatOf(payloads[0])
	if err != nil {
		return c, 0, err
	}
	isOld := format < formatVersion
	if isOld {
		c.Retired = oldkeys.Retired{}
	}
	for i, b := range payloads {
		if isOld {
			if b, err = c.Retired.ConvertRecord(b, len(c.Trials), len(c.Extra)); err != nil {
				return c, i, err
			}
			if b == nil && i > 0 {
				c.Retired.FillHeadroom(&c.Header.File.Tuning, &c.Header.Goal.Tuning)
				continue
			}
		}
		p, err := decode(b)
		if err == nil {
			err = c.add(p, i)
		}
		if err != nil {
			return c, i, err
		}
	}
	return c, len(payloads), nil
}

// add checks that record i belongs there.
func (c *Contents) add(p payload, i int) error {
	switch {
	case i == 0 && p.Header == nil:
		return errors.New("the log does not begin with a header")
	case i > 0 && p.Header != nil:
		return errors.New("the log has a second header")
	case p.Header != nil && p.Header.Format < 1:
		return fmt.Errorf("the header names format %d, but formats begin at 1", p.Header.Format)
	case p.Header != nil:
		c.Header = *p.Header
	case p.Trial != nil && p.Trial.Number != len(c.Trials)+1:
		return fmt.Errorf("trial %d where trial %d belongs", p.Trial.Number, len(c.Trials)+1)
	case p.Trial != nil:
		c.Trials, c.Extra, c.Result, c.Coexistence, c.Report = append(c.Trials, *p.Trial), nil, nil, nil, nil
	case p.Extra != nil:
		c.Extra, c.Report = append(c.Extra, *p.Extra), nil
	case len(p.Coexistence) > 0 && c.Result == nil:
		return errors.New("a verdict on coexistence has no result before it")
	case len(p.Coexistence) > 0:
		c.Coexistence, c.Report = p.Coexistence, nil
	case len(p.Report) > 0:
		c.Report = p.Report
	default:
		c.Result, c.Report = p.Result, nil
	}
	return nil
}
