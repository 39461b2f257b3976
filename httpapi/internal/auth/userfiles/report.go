// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package userfiles

import (
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"ferrite/internal/text/prose"
)

// The bounds of a report.
const (
	maxKeys         = 8
	maxMissingBytes = 16 << 10
)

// File is a file of users or roles, as this conductor has understood it.
type File struct {
	Setting string
	Path    string   // "" = the setting is not set, and Entries has its default
	Entries []string // in any order, and possibly secret; none = the file cannot be used
}

// report is the record of one conductor.
type report struct {
	Started time.Time          // Peer.Started of its writer; a later process may be of a release that does not report
	Files   map[string]summary // by setting
	Missing []string           `json:",omitempty"` // creators of API tokens whom its htpasswd_file lacks
}

// summary identifies the content of a File.
type summary struct {
	Path    string
	Entries int
	// Digests has a keyed digest (L3) for each cluster key, by a name of that key. In a rotation, conductors have
	// different keys, but always one in common.
	Digests map[string]string
}

func summarize(f File, keys [][]byte) summary {
	s := summary{Path: shownPath(f.Path), Entries: len(f.Entries), Digests: map[string]string{}}
	content := fmt.Sprintf("%q", slices.Sorted(slices.Values(f.Entries)))
	for _, key := range keys {
		if len(key) > 0 && len(s.Digests) < maxKeys {
			s.Digests[digest(key, "name")] = digest(key, content)
		}
	}
	return s
}

func shownPath(path string) string {
	if path == "" {
		return ""
	}
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	return prose.Printable(path)
}

func digest(clusterKey []byte, text string) string {
	key, _ := hkdf.Key(sha256.New, clusterKey, nil, "ferrite user files v1", sha256.Size) // the length is valid
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(text))
	return hex.EncodeToString(mac.Sum(nil)[:12])
}

// equals compares two contents. The answer is not known if their digests have no key in common.
func (s summary) equals(other summary) (equal, known bool) {
	for key, own := range s.Digests {
		if theirs, shared := other.Digests[key]; shared {
			return own == theirs, true
		}
	}
	return false, false
}

// firstNames returns as many names as fit into a report. The others follow once the tokens of these have ended.
func firstNames(names []string) (first []string) {
	room := maxMissingBytes
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		if len(name) <= room {
			first = append(first, name)
			room -= len(name)
		}
	}
	return first
}
