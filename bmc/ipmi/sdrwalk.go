// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"

	"ferrite/bmc/ipmi/rmcp"
)

// Bounds on requests and memory per BMC. Large servers have some 300 records of 50 to 70 bytes.
const (
	maxRecords = 2048
	maxSensors = 2048      // a record can stand for 15
	maxImage   = 128 << 10 // bytes of all records together
	maxAsked   = 16 << 10  // commands of one reading of the repository
	maxRetried = 16        // chunks that were too large
	maxReserve = 32        // cancelled reservations: another client reads, too
	firstChunk = 32        // bytes of a record asked for at once, halved when the BMC cannot
	leastChunk = 8
	lastRecord = 0xffff
)

// reserves reports whether a command is a reservation. A second one ends the first, whose answer may be under way from a slow BMC: it
// is repeated late.
func reserves(q rmcp.Request) bool {
	switch [2]byte{q.NetFn, q.Cmd} {
	case [2]byte{rmcp.NetStorage, sdrRepository.reserve}, [2]byte{rmcp.NetSensor, sdrDevice.reserve}, [2]byte{rmcp.NetStorage, cmdSELReserve}:
		return true
	default:
		return false
	}
}

// asker sends one command and returns the answer's data without the completion code.
type asker func(rmcp.Request) ([]byte, error)

// repository holds a BMC's full and compact sensor records, concatenated. Machines with identical records share the string.
type repository struct {
	stamp   string // record count and times of the last changes
	image   string
	missing []string // what could not be read, and why
}

// sdrCommands are the same commands in two places: the SDR repository (IPMI v2.0, section 33) and, for BMCs without one,
// the sensors' own device (35.2 to 35.4).
type sdrCommands struct{ netfn, info, reserve, get byte }

var (
	sdrRepository = sdrCommands{rmcp.NetStorage, 0x20, 0x22, 0x23}
	sdrDevice     = sdrCommands{rmcp.NetSensor, 0x20, 0x22, 0x21}
)

// sdrPlace finds out where the BMC keeps its records, and their stamp. The sensor device has no timestamps.
func sdrPlace(ask asker) (sdrCommands, string, error) {
	d, err := ask(rmcp.Request{NetFn: sdrRepository.netfn, Cmd: sdrRepository.info, Data: nil})
	switch {
	case err == nil && len(d) < 14:
		return sdrCommands{}, "", fmt.Errorf("%w: Get SDR Repository Info has %d bytes: wanted 14", errNonsense, len(d))
	case err == nil:
		return sdrRepository, string(d[1:3]) + string(d[5:13]), nil
	case !rmcp.RefusedWith(err, 0xc1, 0xc9, 0xcb, 0xcc, 0xd6):
		return sdrCommands{}, "", err
	}
	d, other := ask(rmcp.Request{NetFn: sdrDevice.netfn, Cmd: sdrDevice.info, Data: nil})
	switch {
	case rmcp.RefusedWith(err, 0xc1) && rmcp.RefusedWith(other, 0xc1): // some BMCs have records but no info command
		return sdrRepository, "", nil
	case other != nil:
		return sdrCommands{}, "", err // the repository's error says more
	case len(d) < 2:
		return sdrCommands{}, "", fmt.Errorf("%w: Get Device SDR Info has %d bytes: wanted 2", errNonsense, len(d))
	default:
		return sdrDevice, string(d), nil
	}
}

// errNonsense marks answers that no BMC should give.
var errNonsense = errors.New("the BMC told nonsense of its sensors")

// claims is how many records a repository has by its stamp; 0 = unknown. The sensor device counts sensors.
func (where sdrCommands) claims(stamp string) int {
	if where != sdrRepository || len(stamp) < 2 {
		return 0
	}
	return int(stamp[0]) | int(stamp[1])<<8
}

// readRepository reads all records that can be read. Whatever the BMC answers, it ends after maxAsked commands at most.
func readRepository(where sdrCommands, stamp string, ask asker) (repository, error) {
	r := sdrReader{sdrCommands: where, chunk: firstChunk}
	r.ask = func(q rmcp.Request) ([]byte, error) {
		if r.asked++; r.asked > maxAsked {
			return nil, fmt.Errorf("%w: it has made us ask %d times and is not through", errNonsense, maxAsked)
		}
		return ask(q)
	}
	var image strings.Builder
	way, known := newTrail("sensor record", where.claims(stamp), maxRecords), map[string]bool{}
	for id, more := uint16(0), true; more; {
		next, record, err := r.record(id)
		switch {
		case id == 0 && rmcp.RefusedWith(err, 0xcb) && way.claims == 0: // empty
			return repository{stamp: stamp}, nil
		case err != nil && !told(err):
			return repository{}, fmt.Errorf("sensor record %04xh: %w", id, err)
		case err != nil:
			way.lose(id, err)
		case wanted(record) && known[string(record[2:])]: // a duplicate under another id
		case image.Len()+len(record) > maxImage:
			way.lose(id, fmt.Errorf("%w: its records have more than %d bytes", errNonsense, maxImage))
			next = lastRecord
		default:
			way.found()
			known[string(record[2:])] = true
			if wanted(record) {
				image.Write(record)
			}
		}
		id, more = way.after(id, next)
	}
	if image.Len() == 0 && way.cause != nil {
		return repository{}, way.cause
	}
	return repository{stamp: stamp, image: image.String(), missing: way.report()}, nil
}

// wanted reports whether a record is one of a sensor that can be read.
func wanted(record []byte) bool { return record[3] == sdrFull || record[3] == sdrCompact }

// sensors parses up to maxSensors sensors from the image, and describes the malformed records.
func (r repository) sensors() (out []sensor, bad []string) {
	for rest := []byte(r.image); len(rest) >= sdrHeader && len(out) < maxSensors; {
		n := min(sdrHeader+int(rest[4]), len(rest))
		s, err := parseSensors(rest[:n])
		if err != nil {
			bad = append(bad, err.Error())
		}
		out, rest = append(out, s...), rest[n:]
	}
	return out[:min(len(out), maxSensors)], bad
}

// sdrReader is one walk through the records.
type sdrReader struct {
	sdrCommands
	ask         asker
	reservation uint16
	reserved    bool
	chunk       int
	asked       int
	retried     int
	cancelled   int
}

// record reads one record, in parts as large as the BMC can give, from the start again when the reservation ended. next is set when
// the record's beginning could be read, 0 = it is not known.
func (r *sdrReader) record(id uint16) (next uint16, record []byte, err error) {
	chunk, careful := r.chunk, false
	for {
		next, record, err = r.whole(id, careful)
		switch {
		case rmcp.RefusedWith(err, rmcp.CodeReservation) && r.cancelled < maxReserve: // another client has changed the repository, or reserved it to read it
			r.cancelled++
			r.reserved = false
		case rmcp.RefusedWith(err, 0xca, 0xc7, 0xc8, 0xff) && r.chunk > leastChunk && r.retried < maxRetried:
			r.retried++
			r.chunk /= 2
		case err != nil && told(err) && next != 0 && !careful: // it may be shorter than it says
			careful = true
		case err != nil:
			r.chunk = chunk // the chunk size was not the cause
			return next, nil, err
		default:
			return next, record, nil
		}
	}
}

// whole reads a record once: its beginning, and the rest if it is a sensor's. With careful it reads no byte behind the sensor's
// name, which is the last thing in there.
func (r *sdrReader) whole(id uint16, careful bool) (next uint16, record []byte, err error) {
	if !r.reserved {
		d, err := r.ask(rmcp.Request{NetFn: r.netfn, Cmd: r.reserve, Data: nil})
		switch {
		case err == nil && len(d) < 2:
			return 0, nil, fmt.Errorf("%w: a reservation has %d bytes: wanted 2", errNonsense, len(d))
		case err == nil:
			r.reservation = binary.LittleEndian.Uint16(d)
		case !told(err): // a BMC that gives no reservations needs none
			return 0, nil, err
		}
		r.reserved = true
	}
	next, head, err := r.part(id, 0, sdrHeader)
	if err != nil {
		return 0, nil, err
	}
	if len(head) != sdrHeader {
		return next, nil, fmt.Errorf("%w: a record's header has %d bytes: wanted %d", errNonsense, len(head), sdrHeader)
	}
	if !wanted(head) {
		return next, head, nil
	}
	record = append(make([]byte, 0, sdrHeader+int(head[4])), head...)
	for {
		size := sdrHeader + int(head[4])
		if careful {
			size = min(size, lastByte(record))
		}
		if len(record) >= size {
			break
		}
		if len(record) > 0xff {
			return next, nil, fmt.Errorf("%w: it gives a record of %d bytes in parts that reach no byte behind 255", errNonsense, size)
		}
		want := min(r.chunk, size-len(record))
		_, b, err := r.part(id, len(record), want)
		switch {
		case err != nil:
			return next, nil, err
		case len(b) < min(want, leastChunk) || len(b) > want:
			return next, nil, fmt.Errorf("%w: of %d bytes it gave %d", errNonsense, want, len(b))
		}
		record = append(record, b...)
	}
	record[4] = byte(len(record) - sdrHeader) //nolint:gosec // no more than it was
	return next, record, nil
}

// lastByte is where a sensor's record ends by the length of its name, as far as that was read.
func lastByte(record []byte) int {
	at := map[byte]int{sdrFull: fullName, sdrCompact: compactName}[record[3]]
	if len(record) <= at {
		return at + 1
	}
	return at + 1 + int(record[at]&0x1f)
}

// part is Get SDR.
func (r *sdrReader) part(id uint16, at, n int) (next uint16, data []byte, err error) {
	q := binary.LittleEndian.AppendUint16(nil, r.reservation)
	q = append(binary.LittleEndian.AppendUint16(q, id), byte(at), byte(n)) //nolint:gosec // both below 256
	d, err := r.ask(rmcp.Request{NetFn: r.netfn, Cmd: r.get, Data: q})
	switch {
	case err != nil:
		return 0, nil, err
	case len(d) < 2:
		return 0, nil, fmt.Errorf("%w: Get SDR has %d bytes: wanted at least 2", errNonsense, len(d))
	}
	return binary.LittleEndian.Uint16(d), d[2:], nil
}
