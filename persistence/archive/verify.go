// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/seal"
	"ferrite/persistence/state"
)

// maxProblems is how many problems a Report spells out.
const maxProblems = 20

// Report is the result of checking a backup or a data folder.
type Report struct {
	Info       state.BackupInfo // of a backup
	Applied    node.Rev         // newest log entry whose effects are in the state
	Records    map[string]int   // by name of their kind
	Events     int              // notifications in the outbox
	Secrets    int              // sealed values
	Large      int              // large values
	LargeBytes int64            // that these take, compressed
	Opened     bool             // each secret and each large value in use was opened with a key
	Digested   bool             // the data was compared with its digest, which older versions do not keep
	Entries    int              // of the log, in a data folder
	Problems   []string         // what is wrong and where; empty = nothing is
	More       int              // problems that are not spelled out
}

// Err is nil when nothing is wrong.
func (r *Report) Err() error {
	if n := len(r.Problems) + r.More; n > 0 {
		return fmt.Errorf("%d problems: the first is: %s", n, r.Problems[0])
	}
	return nil
}

func (r *Report) problem(format string, args ...any) {
	if len(r.Problems) == maxProblems {
		r.More++
		return
	}
	r.Problems = append(r.Problems, fmt.Sprintf(format, args...))
}

// CheckBackup verifies a whole backup: checksums, every record, and that indexes and records agree. Without keys it does not decrypt
// secrets. With keys it reads large values a second time, so r must then be able to seek if there are any. progress, if set, receives the
// pairs read and the estimated total. It returns an error if the file is not a backup or cannot be read further; the Report lists problems
// in the content.
func CheckBackup(r io.Reader, keys [][]byte, progress func(done, about int)) (*Report, error) {
	ring, err := seal.NewRing(keys...)
	if err != nil {
		return nil, err
	}
	b, err := state.OpenBackup(r)
	if err != nil {
		return nil, err
	}
	i := newInspection(state.NewCodec(ring))
	i.Info = b.Info
	if progress == nil {
		progress = func(int, int) {}
	}
	err = eachDecoded(b, i.codec, func(p pair) error {
		i.take(p)
		progress(i.pairs, b.Info.Pairs+i.toOpen())
		return nil
	})
	if err != nil {
		return nil, err
	}
	i.finish()
	if i.Applied != b.Info.Rev {
		i.problem("the backup says that it is of revision %d, but what is in it is of %d", b.Info.Rev, i.Applied)
	}
	if i.toOpen() > 0 {
		if err := i.openBackup(r, progress); err != nil {
			return nil, err
		}
	}
	return &i.Report, nil
}

// toOpen is the number of pieces that a second pass has to read.
func (i *inspection) toOpen() int {
	if !i.Opened {
		return 0
	}
	return i.large.pieces
}

// openBackup is that pass over a backup.
func (i *inspection) openBackup(r io.Reader, progress func(done, about int)) error {
	file, ok := r.(io.Seeker)
	if !ok {
		return errors.New("large values cannot be opened in a stream: wanted a file")
	}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return fmt.Errorf("large values cannot be opened in a stream, wanted a file: %w", err)
	}
	defer i.large.awaitOpened()
	done := i.pairs
	_, err := state.ReadBackup(r, func(key, value []byte) error {
		if len(key) > 0 && key[0] == state.KeyPiece {
			i.large.open(key, value)
			done++
			progress(done, i.pairs+i.toOpen())
		}
		return nil
	})
	return err
}

// inspection checks each pair of a storage, and then their consistency.
type inspection struct {
	Report
	codec    *state.Codec
	large    *largeCheck
	measured state.Measurement
	formats  bool                   // the record that allows large values was seen
	version  clusterversion.Version // of the cluster; 0 = the first
	pairs    int
	applied  bool
	last     state.EventKey
	nodes    map[string]bool
	owners   map[string]string // maps a resource to its node
	uniq     map[string]persistence.Key
	newest   node.Rev // of all revisions seen
	where    string   // where newest was seen
}

func newInspection(c *state.Codec) *inspection {
	i := &inspection{
		codec: c, Report: Report{Records: map[string]int{}, Opened: len(c.Ring.Keys()) > 0},
		nodes: map[string]bool{}, owners: map[string]string{}, uniq: map[string]persistence.Key{},
	}
	i.large = newLargeCheck(&i.Report)
	return i
}

func (i *inspection) pair(key, value []byte) { i.take(decodePair(i.codec, key, value)) }

func (i *inspection) take(p pair) {
	key, value := p.key, p.value
	i.measured.Add(key, value)
	if state.IsMark(key) && key[0] == state.KeyRecord { // the digest
		return
	}
	i.pairs++
	switch {
	case len(key) == 0:
		i.problem("pair %d has no key", i.pairs)
	case key[0] == state.KeyRecord:
		i.record(p)
	case key[0] == state.KeyEvent:
		i.event(key, value)
	case state.IsLargeKey(key):
		i.large.pair(key, value)
	case key[0] == state.KeyApplied && len(key) == 1:
		i.applied = true
		if len(value) != 8 {
			i.problem("the applied revision has %d bytes, wanted 8", len(value))
			return
		}
		i.Applied = node.Rev((&state.Reader{Rest: value}).Uint64())
	default:
		i.problem("pair %d has the key %q: nothing has such a key", i.pairs, key)
	}
}

func (i *inspection) record(p pair) {
	k, err := state.ParseRecordKey(p.key)
	if err != nil {
		i.problem("pair %d: %v", i.pairs, err)
		return
	}
	i.Secrets += seal.Count(p.value)
	if p.err != nil {
		i.problem("%v", p.err)
		return
	}
	c := p.record
	name := k.Kind.Info().Name
	i.Records[name]++
	if raw, ok := c.Value.([]byte); ok && k == state.VersionKey {
		i.formats, i.version = true, state.DecodeVersion(raw)
	}
	if refs := state.LargeRefs(k.Kind, c.Value); refs != nil {
		i.large.use(name+" "+k.ID, refs)
	}
	if c.Rev > i.newest {
		i.newest, i.where = c.Rev, name+" "+k.ID
	}
	if c.Rev < c.Created || c.Created == 0 {
		i.problem("%s %s was written at revision %d, but created at %d", name, k.ID, c.Rev, c.Created)
	}
	for _, u := range c.Uniq {
		if other, taken := i.uniq[u]; taken {
			i.problem("%q is held by %s %s and by %s %s", u, other.Kind.Info().Name, other.ID, name, k.ID)
		}
		i.uniq[u] = k
	}
	i.value(c, name)
}

// value checks a record against its key and its unique keys.
func (i *inspection) value(c *state.Stored, name string) {
	holds := func(prefix, what string) {
		if what != "" && !slices.Contains(c.Uniq, prefix+what) {
			i.problem("%s %s does not hold the unique key %q that is its own", name, c.Key.ID, prefix+what)
		}
	}
	info := c.Key.Kind.Info()
	if info.Head == nil {
		return
	}
	if uuid := info.Head(c.Value, c.Rev, c.Created); uuid != c.Key.ID {
		i.problem("%s %s holds the record of %s %s", name, c.Key.ID, name, uuid)
	}
	if n, ok := c.Value.(*node.Node); ok {
		i.nodes[n.UUID] = true
		holds("name/", n.Name)
		holds("instance/", n.InstanceUUID)
		return
	}
	if info.Owner != nil {
		i.owners[name+" "+c.Key.ID] = info.Owner(c.Value)
	}
	for _, u := range info.Unique(c.Value) {
		holds("", u)
	}
}

func (i *inspection) event(key, value []byte) {
	i.Events++
	q, err := state.ParseEventKey(key)
	if err == nil {
		_, err = state.DecodeEvent(value)
	}
	if err != nil {
		i.problem("notification %d: %v", i.Events, err)
		return
	}
	if i.Events > 1 && q.Reached(i.last.Rev, i.last.Index) {
		i.problem("notification %d.%d stands behind %d.%d", q.Rev, q.Index, i.last.Rev, i.last.Index)
	}
	i.last = q
	if q.Rev > i.newest {
		i.newest, i.where = q.Rev, fmt.Sprintf("notification %d.%d", q.Rev, q.Index)
	}
}

// finish runs the checks that need all pairs.
func (i *inspection) finish() {
	i.large.finish()
	if err := i.measured.Err(); err != nil {
		i.problem("%v", err)
	}
	i.Digested = i.measured.Checked()
	if i.Large > 0 && !i.formats {
		i.problem("there are large values, but the record that allows their format is missing")
	}
	if !i.applied {
		if i.pairs > 0 {
			i.problem("the revision of the data is missing")
		}
		return
	}
	if i.newest > i.Applied {
		i.problem("%s is of revision %d, but the data is of %d", i.where, i.newest, i.Applied)
	}
	for what, uuid := range i.owners {
		if !i.nodes[uuid] {
			i.problem("%s belongs to node %s: there is no such node", what, uuid)
		}
	}
}
