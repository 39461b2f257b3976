// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jsonvalue

import (
	"encoding/hex"
	"encoding/json"
	"math"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

type word string

type part struct {
	Name  word
	Args  map[string]any `json:",omitempty"`
	Since time.Time      `json:",omitzero"`
	Next  *part          `json:"next,omitzero"`
}

type embedding struct {
	part
	Count int `json:",string"`
}

// code is written as a text, and its second byte does not count for omitzero.
type code [2]byte

func (c code) IsZero() bool                 { return c[0] == 0 }
func (c code) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, c[:]), nil }

func (c *code) UnmarshalText(text []byte) error {
	raw, err := hex.DecodeString(string(text))
	copy(c[:], raw)
	return err
}

// Coded lends its fields.
type Coded struct {
	Code     code
	Optional code `json:",omitzero"`
}

type shadowing struct {
	Coded
	Code string
}

// sample has a field of every kind, and of the types that are left to the library.
type sample struct {
	Text, Tex string
	Flag      bool
	Maybe     *bool `json:",omitempty"`
	Count     int
	Wait      time.Duration `json:",omitzero"`
	Large     uint64        `json:"large,omitempty"`
	At        time.Time
	Object    map[string]any
	Texts     map[string]string
	Value     any
	Words     []string `json:",omitempty"`
	Parts     []part
	Part      part `json:",omitzero"`
	Raw       json.RawMessage
	Bytes     []byte
	Small     uint8
	Share     float64 `json:",omitempty"`
	Address   netip.Addr
	Embedding embedding
	Coded
	Shadowing shadowing
	Skipped   string `json:"-"`
}

var (
	texts   = rapid.OneOf(rapid.StringMatching(`[a-z <>&"\\\x7f]{0,6}`), rapid.String(), rapid.Just("a\xffb"))
	numbers = rapid.OneOf(rapid.Float64(), rapid.Map(rapid.Int64(), func(n int64) float64 { return float64(n) }), rapid.Just(math.Copysign(0, -1)))
	times   = rapid.Custom(func(t *rapid.T) time.Time {
		at := time.Unix(rapid.Int64Range(0, 1<<34).Draw(t, "s"), rapid.Int64Range(0, 1e9).Draw(t, "ns"))
		return rapid.SampledFrom([]time.Time{{}, at.UTC(), at.In(time.FixedZone("", 5400))}).Draw(t, "time")
	})
)

func orZero[T any](g *rapid.Generator[T]) *rapid.Generator[T] {
	return rapid.OneOf(g, rapid.Just(*new(T)))
}

func values(depth int) *rapid.Generator[any] {
	all := []*rapid.Generator[any]{
		texts.AsAny(), numbers.AsAny(), rapid.Bool().AsAny(), rapid.Int64().AsAny(), rapid.Just[any](nil), rapid.Just[any](json.Number("123456789012345678901")),
	}
	if depth > 0 {
		all = append(all, objects(depth-1).AsAny(), orZero(rapid.SliceOfN(values(depth-1), 0, 3)).AsAny())
	}
	return rapid.OneOf(all...)
}

func objects(depth int) *rapid.Generator[map[string]any] {
	return orZero(rapid.MapOfN(rapid.StringMatching(`[a-c<é]{0,2}`), values(depth), 0, 3))
}

func samples() *rapid.Generator[*sample] {
	args, object, value := objects(0), objects(2), values(2)
	parts := orZero(rapid.Custom(func(t *rapid.T) part {
		return part{word(texts.Draw(t, "")), args.Draw(t, ""), times.Draw(t, ""), orZero(rapid.Just(&part{Name: "next"})).Draw(t, "")}
	}))
	return rapid.Custom(func(t *rapid.T) *sample {
		return &sample{
			Text: texts.Draw(t, ""), Tex: texts.Draw(t, ""), Flag: rapid.Bool().Draw(t, ""), Maybe: rapid.Ptr(rapid.Bool(), true).Draw(t, ""),
			Count: rapid.Int().Draw(t, ""), Wait: time.Duration(rapid.Int64().Draw(t, "")), Large: rapid.Uint64().Draw(t, ""), At: times.Draw(t, ""),
			Object: object.Draw(t, ""), Texts: orZero(rapid.MapOfN(texts, texts, 0, 2)).Draw(t, ""), Value: value.Draw(t, ""),
			Words: orZero(rapid.SliceOfN(texts, 0, 3)).Draw(t, ""), Parts: orZero(rapid.SliceOfN(parts, 0, 3)).Draw(t, ""), Part: parts.Draw(t, ""),
			Raw: json.RawMessage(`{"a":["\"",-1.5e3,null]}`), Bytes: orZero(rapid.SliceOfN(rapid.Byte(), 0, 3)).Draw(t, ""), Small: rapid.Uint8().Draw(t, ""),
			Share: rapid.Float64().Draw(t, ""), Address: orZero(rapid.Just(netip.IPv6Loopback())).Draw(t, ""),
			Embedding: embedding{parts.Draw(t, ""), 7}, Skipped: "x",
			Coded: rapid.Make[Coded]().Draw(t, ""), Shadowing: shadowing{Coded{code{1}, code{2}}, "outer"},
		}
	})
}

// decodesLikeTheLibrary reports whether the text was decoded without the library's help.
func decodesLikeTheLibrary(t require.TestingT, data []byte) bool {
	var ours, theirs sample
	refusal := byLibrary(data, &theirs)
	if err := Decode(data, &ours); refusal != nil {
		require.Error(t, err, "%s", data)
		return false
	}
	require.Equal(t, theirs, ours, "%s", data)
	return Decoder{}.quickly(data, new(sample))
}

func TestSameAsTheLibrary(t *testing.T) {
	samples := samples()
	rapid.Check(t, func(t *rapid.T) {
		x := samples.Draw(t, "sample")
		want, err := json.Marshal(x)
		require.NoError(t, err)
		full, err := Append([]byte(","), x)
		require.NoError(t, err)
		require.Equal(t, ","+string(want), string(full))
		require.True(t, decodesLikeTheLibrary(t, want), "it needed the library for %s", want)

		lean, err := AppendLean(nil, x)
		require.NoError(t, err)
		var fromFull, fromLean sample
		require.NoError(t, Unmarshal(want, &fromFull))
		require.NoError(t, Unmarshal(lean, &fromLean))
		require.Equal(t, fromFull, fromLean)
	})
}

func TestDamagedTextsLikeTheLibrary(t *testing.T) {
	samples, pieces := samples(), rapid.SampledFrom([]string{"", " ", ",", ":", "{", "}", "[", "]", `"`, `\`, "-", "0", ".", "e9", "null", "T", "\x00", "\xff"})
	rapid.Check(t, func(t *rapid.T) {
		data, err := AppendLean(nil, samples.Draw(t, "sample"))
		require.NoError(t, err)
		piece, cut := pieces.Draw(t, "piece"), rapid.IntRange(0, 1).Draw(t, "cut")
		for at := rapid.IntRange(0, 15).Draw(t, "first"); at < len(data); at += 16 {
			decodesLikeTheLibrary(t, slices.Concat(data[:at], []byte(piece), data[at+cut:]))
		}
	})
}

// oddTexts says for each text whether it is decoded without the library.
var oddTexts = map[string]bool{
	`{"Count":1,"Text":"other order"}`:                    true,
	`{"Newer":{"a":[1,"\n"]},"Flag":true}`:                true,
	`{"Object":{"a":{"b":1},"a":{"c":2}},"Parts":[null]}`: true,
	`{"Value":9007199254740993,"Raw":null,"At":null}`:     true,
	`{"Part":{"Name":"a"},"Part":{"Args":{}}}`:            false,
	`{"text":"other case"}`:                               false,
	`{"\u0054ext":"escaped name"}`:                        false,
	`{"Code":"0102","Optional":null}`:                     true,
	`{"Code":"xy"}`:                                       false,
	`{"Code":[1,2]}`:                                      false,
	`{"Count":1.0}`:                                       false,
	`{"Count":01}`:                                        false,
	`{"large":-1}`:                                        false,
	`{"Value":1e999}`:                                     false,
	`{"Words":["a",]}`:                                    false,
	`{"Newer":"\x"}`:                                      false,
	`{} {}`:                                               false,
	``:                                                    false,
}

func TestOddTexts(t *testing.T) {
	for text, quick := range oddTexts {
		assert.Equal(t, quick, decodesLikeTheLibrary(t, []byte(text)), text)
	}
}

func FuzzDecode(f *testing.F) {
	for text := range oddTexts {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, data []byte) { decodesLikeTheLibrary(t, data) })
}

func TestRefusesWhatTheLibraryRefuses(t *testing.T) {
	cycle := map[string]any{}
	cycle["self"] = cycle
	for _, x := range []*sample{{Value: math.NaN()}, {Object: cycle}, {At: time.Date(10000, 1, 1, 0, 0, 0, 0, time.UTC)}, {Value: []any{func() {}}}} {
		_, want := json.Marshal(x)
		_, err := Append(nil, x)
		require.Error(t, err)
		assert.Equal(t, reflect.TypeOf(want), reflect.TypeOf(err))
	}
}

func TestAppendedTextsOfAnySizeShareNoMemory(t *testing.T) {
	for size := scratchSize - 10; size < scratchSize+10; size++ {
		text := strings.Repeat("a", size)
		first, err := Append([]byte("head"), text)
		require.NoError(t, err)
		_, err = Append(nil, "another")
		require.NoError(t, err)
		require.Equal(t, `head"`+text+`"`, string(first))
	}
}
