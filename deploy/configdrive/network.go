// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package configdrive

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"io"
	"maps"
	"slices"
	"strings"
)

// largestRepaired bounds the unpacked bytes of an image that is examined. Nova's have less than a tenth of it.
const largestRepaired = 8 << 20

// WithNetwork returns a value for [Pack] in which the result of describe replaces empty network data. As in Ironic, an object without
// network data gets it too, and an image only if it is in ISO 9660 and has the file. describe is called only then; if it returns nil, and
// in all other cases, the drive stays as it is.
func WithNetwork(given any, describe func() (map[string]any, error)) (any, error) {
	var fill func(data map[string]any) (any, error)
	switch drive := given.(type) {
	case map[string]any:
		if text, err := json.Marshal(drive["network_data"]); err == nil && isEmptyNetwork(text) {
			fill = func(data map[string]any) (any, error) {
				filled := maps.Clone(drive)
				filled["network_data"] = data
				return filled, nil
			}
		}
	case string:
		iso := unpackedISO(drive)
		if files := iso.networkFiles(); len(files) > 0 && !slices.ContainsFunc(files, func(f isoRecord) bool { return !isEmptyNetwork(iso.content(f)) }) {
			fill = func(data map[string]any) (any, error) {
				text, err := json.Marshal(data)
				if err != nil {
					return nil, err
				}
				return pack(iso.replace(files, text))
			}
		}
	}
	if fill == nil {
		return given, nil
	}
	data, err := describe()
	if err != nil || data == nil {
		return given, err
	}
	return fill(data)
}

// isEmptyNetwork reports whether a document configures nothing. One in a form that we do not know is not empty.
func isEmptyNetwork(text []byte) bool {
	var lists map[string][]json.RawMessage
	if text == nil || len(bytes.TrimSpace(text)) > 0 && json.Unmarshal(text, &lists) != nil {
		return false
	}
	for _, list := range lists {
		if len(list) > 0 {
			return false
		}
	}
	return true
}

// unpackedISO returns the image in a packed drive; nil = it holds something else, or too much.
func unpackedISO(text string) isoImage {
	z, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(text)))
	if err != nil {
		return nil
	}
	data, err := io.ReadAll(io.LimitReader(z, largestRepaired+1))
	if fs := fileSystemOf(data); fs == nil || fs.at != isoVolume {
		return nil
	}
	if err != nil || len(data) > largestRepaired {
		return nil
	}
	return data
}
