// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"ferrite/console/stream"
	"ferrite/node"
)

const (
	partBytes    = 1 << 20
	partAge      = 24 * time.Hour
	nodeBytes    = 8 << 20
	partOverhead = 8 << 10 // two files take a block each; this also bounds the number of files
	partLayout   = "20060102T150405.000000Z"
)

// part is a pair of files in the format of util-linux script: the bytes in .log, their timing in .tim.
type part struct {
	uuid  string
	start time.Time
	size  int64
	last  time.Time // of its newest record; zero = closed, because a crash or an error may have left the files out of step
}

func (p *part) path(dir string) string {
	return filepath.Join(dir, p.uuid, p.start.UTC().Format(partLayout))
}

// logFiles writes, rotates and deletes recordings. It keeps no file open.
type logFiles struct {
	dir                         string
	limit, nodeLimit, partLimit int64
	parts                       map[string][]*part // by node, oldest first; nil = not loaded
	total                       atomic.Int64
	node                        func(uuid string) (*node.Node, bool)
}

// load counts the recordings of earlier runs, once.
func (f *logFiles) load() {
	if f.parts != nil {
		return
	}
	f.parts = map[string][]*part{}
	nodes, _ := os.ReadDir(f.dir) // the first write reports a broken folder
	for _, entry := range nodes {
		parts, _ := listParts(f.dir, entry.Name())
		for _, p := range parts {
			p.size = partOverhead
			for _, ext := range []string{".log", ".tim"} {
				if info, err := os.Stat(p.path(f.dir) + ext); err == nil {
					p.size += info.Size()
				}
			}
			f.total.Add(p.size)
		}
		f.parts[entry.Name()] = parts
	}
}

// write appends as many records as fit into one part, and returns their number.
func (f *logFiles) write(uuid string, records []stream.Record) (n int, err error) {
	var log, timing []byte
	p, create := f.current(uuid, records[0].Time), 0
	if p.size == 0 {
		if err := os.MkdirAll(filepath.Join(f.dir, uuid), 0o700); err != nil {
			return 0, err
		}
		started := p.start.UTC().Format(time.RFC3339)
		log, timing = fmt.Appendf(nil, "Console of node %s, from %s\n", uuid, started), fmt.Appendf(nil, "H 0.000000 START_TIME %s\n", started)
		create = os.O_CREATE | os.O_TRUNC
	}
	for ; n < len(records) && (n == 0 || p.size+int64(len(log)+len(timing)) < f.partLimit); n++ {
		data, delay := records[n].Data, max(records[n].Time.Sub(p.last), 0).Truncate(time.Microsecond)
		if text := records[n].Marker; text != "" {
			data, timing = stream.MarkerLine(text), append(timing, "S 0.000000 MARKER ferrite\n"...)
		}
		log, timing = append(log, data...), fmt.Appendf(timing, "O %.6f %d\n", delay.Seconds(), len(data))
		p.last = p.last.Add(delay)
	}
	if err = appendFile(p.path(f.dir)+".log", create, log); err == nil {
		err = appendFile(p.path(f.dir)+".tim", create, timing)
	}
	if err == nil {
		f.grow(p, int64(len(log)+len(timing)))
		return n, nil
	}
	if p.last = (time.Time{}); p.size == 0 {
		f.unlink(p)
	} else if errors.Is(err, os.ErrNotExist) { // an operator has deleted it
		return f.write(uuid, records)
	}
	return 0, err
}

// current returns the part that takes a record of this time. A new part has size 0.
func (f *logFiles) current(uuid string, at time.Time) *part {
	at = at.Truncate(time.Microsecond)
	if parts := f.parts[uuid]; len(parts) > 0 {
		p := parts[len(parts)-1]
		if !p.last.IsZero() && p.size < f.partLimit && at.Sub(p.start) < partAge {
			return p
		}
		if !at.After(p.start) { // names stay unique and in order when the clock steps back
			at = p.start.Add(time.Microsecond)
		}
	}
	return &part{uuid: uuid, start: at, last: at}
}

// grow accounts for written bytes and enforces the limit of a node.
func (f *logFiles) grow(p *part, n int64) {
	if p.size == 0 {
		f.parts[p.uuid] = append(f.parts[p.uuid], p)
		n += partOverhead
	}
	p.size += n
	f.total.Add(n)
	var size int64
	for _, p := range f.parts[p.uuid] {
		size += p.size
	}
	for size > f.nodeLimit {
		size -= f.removeOldest(p.uuid)
	}
}

func appendFile(name string, flags int, b []byte) error {
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_APPEND|flags, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(b)
	return errors.Join(err, file.Close())
}

func (f *logFiles) removeOldest(uuid string) int64 {
	p := f.parts[uuid][0]
	if f.parts[uuid] = f.parts[uuid][1:]; len(f.parts[uuid]) == 0 {
		delete(f.parts, uuid)
	}
	f.unlink(p)
	f.total.Add(-p.size)
	return p.size
}

// unlink deletes a part, and its folder if that is empty then. What stays is counted again at the next start.
func (f *logFiles) unlink(p *part) {
	for _, name := range []string{p.path(f.dir) + ".tim", p.path(f.dir) + ".log", filepath.Join(f.dir, p.uuid)} {
		_ = os.Remove(name)
	}
}
