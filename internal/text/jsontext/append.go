// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jsontext

import (
	"slices"

	"github.com/go-json-experiment/json/jsontext"
)

// Append appends s, quotes included, as a JSON string. Bytes that are not UTF-8 become the replacement character.
// s must not overlap b.
func Append[S ~string | ~[]byte](b []byte, s S) []byte {
	b, _ = jsontext.AppendQuote(b, s) // the only error reports that replacement
	return b
}

// AppendEscaped appends what stands between the quotes of a JSON string.
func AppendEscaped[S ~string | ~[]byte](b []byte, s S) []byte {
	quoted := Append(b, s)
	return slices.Delete(quoted[:len(quoted)-1], len(b), len(b)+1)
}
