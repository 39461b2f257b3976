// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cell

import (
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"slices"
	"strings"
)

// Stamp remembers the values that a row had when it was exported, as a short digest of each. It tells an edit of the file from a later
// change of the node.
type Stamp []string

const (
	stampPrefix = "v1_" // it also keeps a spreadsheet from seeing a number or a formula
	digestBytes = 3     // about one of a million changed values is taken for unchanged
	digestChars = 4
)

func digest(column, value string) string {
	sum := sha256.Sum256([]byte(column + "\x00" + value))
	return base64.RawURLEncoding.EncodeToString(sum[:digestBytes])
}

// Add records a value. A column may have several.
func (s *Stamp) Add(column, value string) { *s = append(*s, digest(column, value)) }

// Has reports whether the column had a value.
func (s Stamp) Has(column, value string) bool {
	_, found := slices.BinarySearch(s, digest(column, value))
	return found
}

// String returns the text of the stamp's cell.
func (s Stamp) String() string {
	return stampPrefix + strings.Join(slices.Sorted(slices.Values(s)), "")
}

// ParseStamp reads what String has written.
func ParseStamp(text string) (s Stamp, _ error) {
	digests, ok := strings.CutPrefix(text, stampPrefix)
	for ; len(digests) >= digestChars; digests = digests[digestChars:] {
		s = append(s, digests[:digestChars])
	}
	if !ok || digests != "" || len(s) == 0 || !slices.IsSorted(s) {
		return nil, errors.New("it is not as the export wrote it")
	}
	return s, nil
}
