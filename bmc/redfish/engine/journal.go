// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"
)

const maxRecords = 16 // sessions of one BMC in the journal

// sessionRecord is a line of the journal. It holds no token.
type sessionRecord struct {
	BMC    string    `json:"bmc"`
	Path   string    `json:"path"`
	User   string    `json:"user,omitempty"`
	Mark   string    `json:"mark,omitempty"`
	Closed bool      `json:"closed,omitempty"`
	Left   time.Time `json:"left,omitzero"` // since when no client has used it
	Opened time.Time `json:"-"`
}

// journal lists the open sessions in a file, so that the next process can delete them after a crash. It is not synced: it has to
// survive the process, and a session that is forgotten in a power cut times out on its BMC.
type journal struct {
	path string
	log  *slog.Logger

	mu       sync.Mutex // guards below
	sessions map[string][]sessionRecord
	file     *os.File
	appended int
	warned   bool
}

func openJournal(path string, log *slog.Logger) *journal {
	j := &journal{path: path, log: log, sessions: map[string][]sessionRecord{}}
	text, _ := os.ReadFile(path) // the first start has none
	for line := range bytes.Lines(text) {
		s := sessionRecord{Left: time.Now()}
		if json.Unmarshal(line, &s) == nil { // a crash may have cut the last line
			s.Closed = s.Closed || time.Since(s.Left) > 24*time.Hour // the longest SessionTimeout of the standard
			j.apply(s)
		}
	}
	return j
}

func (j *journal) apply(s sessionRecord) {
	list := slices.DeleteFunc(j.sessions[s.BMC], func(o sessionRecord) bool { return o.Path == s.Path })
	if !s.Closed && s.Path != "" {
		list = append(list, s)
	}
	if j.sessions[s.BMC] = list[max(0, len(list)-maxRecords):]; len(list) == 0 {
		delete(j.sessions, s.BMC)
	}
}

func (j *journal) opened(s sessionRecord)  { j.record(s) }
func (j *journal) closed(s sessionRecord)  { s.Closed = true; j.record(s) }
func (j *journal) abandon(s sessionRecord) { s.Left = time.Now(); j.record(s) }

func (j *journal) record(s sessionRecord) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.apply(s)
	var err error
	switch j.appended++; {
	case j.path == "":
	case j.file == nil || j.appended > 2*len(j.sessions)+1024:
		err = j.compact()
	default:
		err = json.NewEncoder(j.file).Encode(s)
	}
	if err != nil && !j.warned {
		j.warned = true
		j.log.Warn("Redfish sessions cannot be recorded; after a crash they stay open until they time out", "error", err)
	}
}

func (j *journal) compact() error {
	f, err := os.OpenFile(j.path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	j.file.Close()
	j.file, j.appended = f, 0
	var text bytes.Buffer
	for _, list := range j.sessions {
		for _, s := range list {
			_ = json.NewEncoder(&text).Encode(s) // plain fields into memory
		}
	}
	if _, err := text.WriteTo(f); err != nil {
		return err
	}
	return os.Rename(f.Name(), j.path)
}

// leftovers returns the sessions on a BMC that no client uses.
func (j *journal) leftovers(bmc string) []sessionRecord {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(j.sessions[bmc]), func(s sessionRecord) bool { return s.Left.IsZero() })
}

func (j *journal) close() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.file.Close()
	j.path = ""
}
