package past

import (
	"context"
	"maps"
	"math"
	"net/http"
	"slices"
	"time"

	"github.com/klauspost/compress/snappy"
	"google.golang.org/protobuf/encoding/protowire"
)

// Series is one for remote write.
type Series struct {
	Name    string
	Labels  map[string]string
	samples []byte
}

// Add takes the samples in the order of time.
func (s *Series) Add(value float64, at time.Time) { s.samples = appendSample(s.samples, value, at) }

// Write sends the series to the server at that address.
func Write(ctx context.Context, server string, all []*Series) error {
	var request []byte
	for _, s := range all {
		request = appendField(request, 1, append(s.encodedLabels(), s.samples...))
	}
	_, err := Call(ctx, http.MethodPost, server+"/api/v1/write", snappy.Encode(nil, request))
	return err
}

// The numbers of the fields are those of the specification of remote write 1.0.

func (s *Series) encodedLabels() []byte {
	label := func(to []byte, name, value string) []byte {
		return appendField(to, 1, appendField(appendField(nil, 1, []byte(name)), 2, []byte(value)))
	}
	encoded := label(nil, "__name__", s.Name)
	for _, name := range slices.Sorted(maps.Keys(s.Labels)) {
		encoded = label(encoded, name, s.Labels[name])
	}
	return encoded
}

func appendSample(to []byte, value float64, at time.Time) []byte {
	sample := protowire.AppendTag(make([]byte, 0, 24), 1, protowire.Fixed64Type)
	sample = protowire.AppendFixed64(sample, math.Float64bits(value))
	sample = protowire.AppendVarint(protowire.AppendTag(sample, 2, protowire.VarintType), uint64(at.UnixMilli()))
	return appendField(to, 2, sample)
}

func appendField(to []byte, number protowire.Number, content []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(to, number, protowire.BytesType), content)
}
