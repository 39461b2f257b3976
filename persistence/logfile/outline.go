// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sort"
	"strings"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"

	"ferrite/persistence/datadir"
)

// At a start raft reads every entry after the snapshot twice, but of a command that the state holds it needs only the term. So each completed
// file gets an outline beside it, with the terms and with the few entries that are no commands. An outline is only a cache: one that is
// missing, damaged or made for another file is ignored, and the file is read instead.
const (
	outlineSuffix = ".outline"
	outlineFormat = 1
)

// mark describes an entry that is no command, or that begins a file or a term. The entries up to the next mark are commands of its term.
type mark struct {
	Index, Term uint64
	Command     bool
	Encoded     []byte `json:",omitempty"` // all of an entry that is no command, unless it is very large
}

// appendMark looks at the frame of an entry, with that many bytes of payload, without consuming it. Its checksum is not verified yet.
func appendMark(marks []mark, index uint64, r *bufio.Reader, size int) ([]mark, error) {
	payload := func(n int) ([]byte, error) {
		b, err := r.Peek(walFrame + n)
		if errors.Is(err, io.EOF) {
			err = nil // the walk finds that the batch is incomplete
		}
		return b[min(walFrame, len(b)):], err
	}
	var fields [3]uint64 // index, term, type
	b, err := payload(min(size, len(fields)*binary.MaxVarintLen64))
	if err != nil {
		return nil, err
	}
	for i := range fields {
		v, took := binary.Uvarint(b)
		fields[i], b = v, b[max(took, 0):]
	}
	m := mark{Index: index, Term: fields[1], Command: fields[2] == uint64(raft.LogCommand)}
	if m.Command && len(marks) > 0 && marks[len(marks)-1].Term == m.Term {
		return marks, nil
	}
	if !m.Command && walFrame+size <= walReadAhead {
		b, err = payload(size)
		m.Encoded = bytes.Clone(b)
	}
	return append(marks, m), err
}

// outline is the content of an outline's file, after a line with its checksum.
type outline struct {
	Of    identity
	Marks []mark
}

// identity changes when a file is replaced, copied or written to. What remains for a later read to find is the decay of the disk.
type identity struct {
	Format            int
	Created, Modified int64 // Unix nanoseconds
	Size              int64
	Head              [walHead]byte
}

func (f *logFile) outlinePath() string {
	return strings.TrimSuffix(f.path, datadir.LogSuffix) + outlineSuffix
}

func (f *logFile) identity() (id identity, err error) {
	file, err := os.Open(f.path)
	if err != nil {
		return id, err
	}
	defer file.Close()
	stat, err := file.Stat()
	if err != nil {
		return id, err
	}
	id = identity{Format: outlineFormat, Created: f.info.CreateTime.UnixNano(), Modified: stat.ModTime().UnixNano(), Size: stat.Size()}
	_, err = file.ReadAt(id.Head[:], 0)
	return id, err
}

// readOutline takes the marks from the file's outline, and reports whether there is a valid one.
func (f *logFile) readOutline() bool {
	data, err := os.ReadFile(f.outlinePath())
	sum, text, _ := bytes.Cut(data, []byte("\n"))
	var o outline
	if err != nil || string(sum)+"\n" != datadir.SumText(text) || json.Unmarshal(text, &o) != nil {
		return false
	}
	if id, err := f.identity(); err != nil || id != o.Of {
		return false
	}
	f.marks = o.Marks
	return true
}

// writeOutline saves the marks of a file that has passed its check. A failure only costs time at the next start.
func (f *logFile) writeOutline() {
	id, err := f.identity()
	if err != nil {
		return
	}
	if text, err := json.Marshal(outline{id, f.marks}); err == nil {
		_ = os.WriteFile(f.outlinePath(), append([]byte(datadir.SumText(text)), text...), 0o600)
	}
}

// checkOnce checks a file that was left for later.
func (f *logFile) checkOnce(known *checksums) error {
	if !f.unread.Load() {
		return nil
	}
	f.reading.Lock()
	defer f.reading.Unlock()
	if !f.unread.Load() {
		return nil
	}
	w, err := f.check()
	if err == nil {
		known.add(f.info.ID, 0, w.sums)
	} else if errors.As(err, new(*datadir.Damage)) {
		known.noteDamage(f)
	}
	f.unread.Store(err != nil)
	return err
}

// last is the index of the file's last entry.
func (f *logFile) last() uint64 {
	if f.sealed() {
		return f.info.MaxIndex
	}
	return f.info.BaseIndex + f.entries - 1
}

// outliner keeps one outline for each completed file. raft-wal calls it under its lock for writes.
type outliner struct {
	dir  string
	done map[string]bool // the paths of the outlines that there should be
}

// newOutliner writes the outlines that are missing, and deletes those of files that are gone.
func newOutliner(dir string, files []*logFile) *outliner {
	o := &outliner{dir: dir, done: map[string]bool{}}
	for _, f := range files {
		if f.sealed() {
			if o.done[f.outlinePath()] = true; !f.outlined {
				f.writeOutline()
			}
		}
	}
	entries, _ := os.ReadDir(dir) // leftovers are small and harmless
	for _, e := range entries {
		if path := filepath.Join(dir, e.Name()); strings.HasSuffix(path, outlineSuffix) && !o.done[path] {
			_ = os.Remove(path)
		}
	}
	return o
}

// update follows a new list of files. A file that has just been completed is still in the page cache.
func (o *outliner) update(state types.PersistentState) {
	former := o.done
	o.done = make(map[string]bool, len(state.Segments))
	for _, info := range state.Segments {
		f := &logFile{path: filepath.Join(o.dir, segment.FileName(info)), info: info}
		if !f.sealed() {
			continue
		}
		path := f.outlinePath()
		if o.done[path] = true; former[path] {
			continue
		}
		var err error
		if f.walked, err = f.check(); err == nil { // else the next start reads the file
			f.writeOutline()
		}
	}
	for path := range former {
		if !o.done[path] {
			_ = os.Remove(path)
		}
	}
}

// Outlined returns store, a wrapper of this log, with the entries up to an index answered from the outlines: a command comes with empty data.
// These entries must be committed, so that no other entry can take their place.
func (l *Log) Outlined(store Store, upTo uint64) Store { return outlined{store, l, upTo} }

type outlined struct {
	Store
	log  *Log
	upTo uint64
}

// GetLog implements raft.LogStore.
func (o outlined) GetLog(index uint64, entry *raft.Log) error {
	if index > o.upTo {
		return o.Store.GetLog(index, entry)
	}
	f := o.log.fileOf(index)
	if f == nil || !o.log.holds(index) {
		return o.Store.GetLog(index, entry)
	}
	m := f.marks[sort.Search(len(f.marks), func(i int) bool { return f.marks[i].Index > index })-1] // the first entry has a mark
	switch {
	case m.Command || m.Index < index:
		*entry = raft.Log{Index: index, Term: m.Term, Type: raft.LogCommand, Data: []byte{}}
		return nil
	case m.Encoded != nil:
		return new(wal.BinaryCodec).Decode(m.Encoded, entry)
	}
	return o.Store.GetLog(index, entry)
}
