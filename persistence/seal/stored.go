// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package seal

import (
	"bytes"
	"encoding/json"
	"strings"
)

// Count counts the sealed values in a stored record.
func Count(data []byte) int {
	return bytes.Count(data, []byte(`"`+keyedMark)) + bytes.Count(data, []byte(`"`+sealedMark))
}

// SealedByOther reports whether an encoded value holds a secret sealed with a key other than present.
func SealedByOther(body []byte, present string) (bool, error) {
	n := Count(body)
	if n == 0 || n == bytes.Count(body, []byte(`"`+keyedMark+present+":")) {
		return false, nil
	}
	for line := range bytes.Lines(body[1:]) { // the references to large values have a line of their own
		var v any
		if err := json.Unmarshal(line, &v); err != nil {
			return false, err
		}
		if holdsOther(v, present) {
			return true, nil
		}
	}
	return false, nil
}

func holdsOther(v any, present string) bool {
	switch v := v.(type) {
	case string:
		if !strings.HasPrefix(v, sealMark) || strings.HasPrefix(v, plainMark) {
			return false
		}
		finger, _, _ := sealedWith(v)
		return finger != present
	case map[string]any:
		for _, e := range v {
			if holdsOther(e, present) {
				return true
			}
		}
	case []any:
		for _, e := range v {
			if holdsOther(e, present) {
				return true
			}
		}
	}
	return false
}
