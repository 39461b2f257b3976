// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"

	"ferrite/persistence/datadir"
)

// The log's files as raft-wal writes them (its package segment): a header of 32 bytes, then frames of 8 bytes and a payload that is padded
// to a multiple of 8. Entries (type 1) and at the end an index of them (2) are followed by a commit (3) that holds the CRC-32C of
// everything since the previous commit. raft-wal writes a batch only when the one before is on the disk, and at startup it verifies only
// the last checksum.
const (
	walHead      = 32
	walFrame     = 8
	walMagic     = 0x58eb6b0d
	walEntry     = 1
	walIndex     = 2
	walCommit    = 3
	walMetaName  = "wal-meta.db"
	walLargest   = segment.MaxEntrySize
	walReadAhead = 256 << 10
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// walked describes a segment up to the last commit with a valid checksum.
type walked struct {
	id, base, codec uint64 // from its header
	end             int64  // after that commit; 0 = there is none
	entries         uint64
	index           uint64   // where its index begins; 0 = there is none
	clean           bool     // nothing but zeros follows
	why             string   // what ended the walk, when that is not zeros
	marks           []mark   // the outline of its entries
	sums            []uint32 // of each of its entries
}

// checkSegments reads the live log files before the log is opened: all acknowledged entries must be present. An incomplete batch at the
// end of the newest file comes from a crash and was never acknowledged, unless a complete batch follows it. With quickly, the files that
// have an outline are left for later.
func checkSegments(dir string, state types.PersistentState, quickly bool) (all []*logFile, err error) {
	if err := strangers(dir); err != nil {
		return nil, err
	}
	for i, info := range state.Segments {
		f := &logFile{path: filepath.Join(dir, segment.FileName(info)), info: info}
		if sealed := f.sealed(); sealed == (i == len(state.Segments)-1) {
			return nil, datadir.Damaged(filepath.Join(dir, walMetaName), "it lists %d files, of which number %d is closed: %t", len(state.Segments), i+1, sealed)
		}
		if i > 0 && info.MinIndex != state.Segments[i-1].MaxIndex+1 {
			return nil, datadir.Damaged(filepath.Join(dir, walMetaName), "it lists a file from entry %d on after one that ends at %d", info.MinIndex, state.Segments[i-1].MaxIndex)
		}
		if f.outlined = f.sealed() && f.readOutline(); quickly && f.outlined {
			f.unread.Store(true)
		} else if f.walked, err = f.check(); err != nil {
			return nil, err
		}
		all = append(all, f)
	}
	return all, nil
}

// logFile is a file of the log, as it was when the log was opened.
type logFile struct {
	walked // only its marks, if the file was left for later

	path     string
	info     types.SegmentInfo
	outlined bool // it has a valid outline

	unread  atomic.Bool // it must be checked before an entry of it is used
	reading sync.Mutex  // is held during that check
}

func (f *logFile) sealed() bool { return !f.info.SealTime.IsZero() }

func (f *logFile) walk() (walked, error) {
	file, err := os.Open(f.path)
	if err != nil {
		return walked{}, err
	}
	defer file.Close()
	return walkSegment(f.path, file)
}

// check reads the whole file.
func (f *logFile) check() (walked, error) {
	w, err := f.walk()
	switch {
	case errors.Is(err, fs.ErrNotExist) && !f.sealed():
		return walked{}, nil // a crash preceded the creation of this file; checkLog detects other gaps
	case errors.Is(err, fs.ErrNotExist):
		return w, fmt.Errorf("%w (it held the entries %d to %d of the log)", datadir.Damaged(f.path, "it is gone"), f.info.MinIndex, f.info.MaxIndex)
	case err != nil:
		return w, err
	}
	return w, w.fits(f.path, f.info, f.sealed())
}

// cutTail returns damage if the file that is being written may have lost entries with its end. It was allocated whole, so it is gone or
// short only after a crash during its creation, or through damage.
func (f *logFile) cutTail() error {
	info, err := os.Stat(f.path)
	if err != nil {
		return datadir.Damaged(f.path, "it is gone, and so is the state that could show whether it held entries")
	}
	zerosFollow := f.clean && info.Size() > f.end
	if info.Size() >= int64(f.info.SizeLimit) || zerosFollow {
		return nil
	}
	return datadir.Damaged(f.path, "it is cut at byte %d, and the state that could show what it held is damaged too", info.Size())
}

// strangers refuses files that raft-wal would mistake for its own.
func strangers(dir string) error {
	list, err := filepath.Glob(filepath.Join(dir, "*"+datadir.LogSuffix))
	if err != nil {
		return err
	}
	for _, path := range list {
		var info types.SegmentInfo
		name := filepath.Base(path)
		if n, err := fmt.Sscanf(name, "%020d-%016x"+datadir.LogSuffix, &info.BaseIndex, &info.ID); err != nil || n != 2 || segment.FileName(info) != name {
			return &datadir.Stranger{File: path, Like: segment.FileName(types.SegmentInfo{BaseIndex: 1})}
		}
	}
	return nil
}

// fits compares a walk with the file's entry in the log's metadata.
func (w walked) fits(file string, info types.SegmentInfo, sealed bool) error {
	if w.end > 0 && (w.id != info.ID || w.base != info.BaseIndex || w.codec != info.Codec) {
		return datadir.Damaged(file, "its head says number %d from entry %d on, wanted number %d from entry %d on", w.id, w.base, info.ID, info.BaseIndex)
	}
	if !sealed {
		if w.clean {
			return nil
		}
		return w.torn(file)
	}
	if has := w.base + w.entries; w.end == 0 || has < info.MaxIndex+1 || w.index != info.IndexStart {
		why := cmp.Or(w.why, "nothing but zeros follows")
		return datadir.Damaged(file, "byte %d: %s; it holds the entries up to %d, wanted %d", w.end, why, has-min(has, 1), info.MaxIndex)
	}
	return nil
}

// torn distinguishes a crash from corruption: no complete batch may follow an incomplete one.
func (w walked) torn(file string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err := f.Seek(w.end, io.SeekStart); err != nil {
		return err
	}
	rest, err := io.ReadAll(f)
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	for at := 0; at+walFrame <= len(rest); at += walFrame {
		if (rest[at] == walEntry || rest[at] == walIndex) && wholeBatch(rest[at:]) {
			return datadir.Damaged(file, "byte %d: %s; but the batch at byte %d is whole, so that all before it was on the disk", w.end, w.why, w.end+int64(at))
		}
	}
	return nil
}

// wholeBatch reports whether b begins with frames and their matching commit.
func wholeBatch(b []byte) bool {
	at := 0
	for at+walFrame <= len(b) && b[at+1]|b[at+2]|b[at+3] == 0 {
		n := binary.LittleEndian.Uint32(b[at+4:])
		switch b[at] {
		case walCommit:
			return crc32.Checksum(b[:at], castagnoli) == n
		case walEntry, walIndex:
			if n > walLargest {
				return false
			}
			at += walFrame + int(n+7)&^7
		default:
			return false
		}
	}
	return false
}

// walkSegment reads a file of the log from its head to the first byte that is not part of a whole batch.
func walkSegment(file string, from io.Reader) (w walked, err error) {
	r := bufio.NewReaderSize(from, walReadAhead)
	var (
		frame   [walHead]byte
		at      int64
		sum     uint32
		entries uint64
		index   uint64
		marks   []mark
		sums    []uint32
		own     uint32 // checksum of the bytes that take has read since it was cleared
	)
	// take reads up to the next n bytes of the file into the checksum; short means EOF.
	take := func(n int64) (short bool, err error) {
		for n > 0 {
			part, err := r.Peek(int(min(n, walReadAhead)))
			if err != nil && !errors.Is(err, io.EOF) {
				return false, fmt.Errorf("%s: byte %d: %w", file, at, err)
			}
			if len(part) == 0 {
				return true, nil
			}
			sum, own = crc32.Update(sum, castagnoli, part), crc32.Update(own, castagnoli, part)
			at, n = at+int64(len(part)), n-int64(len(part))
			if _, err := r.Discard(len(part)); err != nil {
				return false, err
			}
		}
		return false, nil
	}
	head, err := r.Peek(walHead)
	if err != nil && !errors.Is(err, io.EOF) {
		return w, fmt.Errorf("%s: %w", file, err)
	}
	copy(frame[:], head)
	if binary.LittleEndian.Uint64(frame[:]) == walMagic {
		w.base, w.id, w.codec = binary.LittleEndian.Uint64(frame[8:]), binary.LittleEndian.Uint64(frame[16:]), binary.LittleEndian.Uint64(frame[24:])
	}
	short, err := take(walHead)
	for err == nil && !short {
		header, perr := r.Peek(walFrame)
		if perr != nil && !errors.Is(perr, io.EOF) {
			return w, fmt.Errorf("%s: byte %d: %w", file, at, perr)
		}
		if len(header) < walFrame {
			break
		}
		kind, n := header[0], binary.LittleEndian.Uint32(header[4:])
		switch {
		case kind == walCommit && n == sum:
			if _, err := r.Discard(walFrame); err != nil {
				return w, err
			}
			at, sum = at+walFrame, 0
			w.end, w.entries, w.index, w.marks, w.sums = at, entries, index, marks, sums
			continue
		case kind == walCommit:
			w.why = fmt.Sprintf("the sum of the batch there is %08x, wanted %08x", sum, n)
			return w, nil
		case binary.LittleEndian.Uint64(header) == 0 && (at == w.end || w.end == 0 && at == walHead):
			w.clean, err = onlyZeros(r)
			w.clean = w.clean && (w.end > 0 || frame == [walHead]byte{})
			w.why = "zeros are where a batch should be"
			return w, err
		case kind != walEntry && kind != walIndex, n > walLargest:
			w.why = fmt.Sprintf("the batch there ends at byte %d without its sum", at)
			return w, nil
		case kind == walEntry:
			if marks, err = appendMark(marks, w.base+entries, r, int(n)); err != nil {
				return w, fmt.Errorf("%s: byte %d: %w", file, at, err)
			}
			entries++
		default:
			index = uint64(at) + walFrame
		}
		if short, err = take(walFrame); short || err != nil {
			break
		}
		own = 0
		if short, err = take(int64(n)); short || err != nil {
			break
		}
		if kind == walEntry {
			sums = append(sums, own)
		}
		short, err = take(int64(-n & 7))
	}
	w.clean = at == w.end
	if !w.clean {
		w.why = fmt.Sprintf("the file ends at byte %d, in the middle of a batch", at)
	}
	return w, err
}

func onlyZeros(r *bufio.Reader) (bool, error) {
	var zeros [4096]byte
	for {
		part, err := r.Peek(len(zeros))
		if err != nil && !errors.Is(err, io.EOF) {
			return false, err
		}
		if len(part) == 0 {
			return true, nil
		}
		if !bytes.Equal(part, zeros[:len(part)]) {
			return false, nil
		}
		if _, err := r.Discard(len(part)); err != nil {
			return false, err
		}
	}
}
