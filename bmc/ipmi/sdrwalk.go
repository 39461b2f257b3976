// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"errors"
	"fmt"
	"strings"

	"github.com/bougou/go-ipmi/pkg/command/storage"
	"github.com/bougou/go-ipmi/pkg/types"

	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/text/prose"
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
	key := types.Command{NetFn: types.NetFn(q.NetFn), ID: q.Cmd}.Key()
	return key == types.CommandReserveSDRRepo.Key() || key == types.CommandReserveDeviceSDRRepo.Key() || key == types.CommandReserveSEL.Key()
}

// repository holds a BMC's full and compact sensor records, concatenated. Machines with identical records share the string.
type repository struct {
	stamp   sdrStamp
	image   string
	missing []string // what could not be read, and why
}

// sdrStamp changes when a BMC's records do.
type sdrStamp struct {
	records int    // 0 = unknown; the sensor device counts sensors, not records
	changes string // the times of the last changes, or what the sensor device reports in their place
}

// sdrSource is where a BMC keeps its records. The commands of both places have the same data.
type sdrSource int

const (
	sdrRepository sdrSource = iota // IPMI v2.0, section 33
	sdrDevice                      // the sensors' own device, for BMCs without a repository (sections 35.2 to 35.4)
)

// sdrPlace finds out where the BMC keeps its records, and their stamp.
func sdrPlace(ask asker) (sdrSource, sdrStamp, error) {
	var repo storage.GetSDRRepoInfoResponse
	err := ask.call(&storage.GetSDRRepoInfoRequest{}, &repo)
	if !rmcp.RefusedWith(err, 0xc1, 0xc9, 0xcb, 0xcc, 0xd6) {
		return sdrRepository, sdrStamp{int(repo.RecordCount), fmt.Sprint(repo.MostRecentAdditionTime.Unix(), repo.MostRecentEraseTime.Unix())}, err
	}
	var device storage.GetDeviceSDRInfoResponse
	switch other := ask.call(shortened{&storage.GetDeviceSDRInfoRequest{}}, &device); {
	case rmcp.RefusedWith(err, 0xc1) && rmcp.RefusedWith(other, 0xc1): // some BMCs have records but no info command
		return sdrRepository, sdrStamp{}, nil
	case other == nil || errors.Is(other, errMalformed):
		return sdrDevice, sdrStamp{changes: fmt.Sprint(device)}, other
	default:
		return sdrRepository, sdrStamp{}, err // the repository's error says more
	}
}

// readRepository reads all records that can be read. Whatever the BMC answers, it ends after maxAsked commands at most.
func readRepository(where sdrSource, stamp sdrStamp, chunk int, ask asker) (repository, error) {
	r := sdrReader{source: where, chunk: chunk}
	r.ask = func(q rmcp.Request) ([]byte, error) {
		if r.asked++; r.asked > maxAsked {
			return nil, fmt.Errorf("%w: it has made us ask %d times and is not through", errMalformed, maxAsked)
		}
		return ask(q)
	}
	var image strings.Builder
	way, known := newTrail("sensor record", stamp.records, maxRecords), map[string]bool{}
	for id, more := uint16(0), true; more; {
		next, record, err := r.record(id)
		switch {
		case id == 0 && rmcp.RefusedWith(err, 0xcb) && way.claims == 0: // empty
			return repository{stamp: stamp}, nil
		case err != nil && !isRecordError(err):
			return repository{}, fmt.Errorf("sensor record %04xh: %w", id, err)
		case err != nil:
			way.lose(id, err)
		case wanted(record) && known[string(record[2:])]: // a duplicate under another id
		case image.Len()+len(record) > maxImage:
			way.lose(id, fmt.Errorf("%w: its records have more than %d bytes", errMalformed, maxImage))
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
	source      sdrSource
	ask         asker
	reservation storage.ReserveSDRRepoResponse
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
		case err != nil && isRecordError(err) && next != 0 && !careful: // it may be shorter than it says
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
		req := types.Request(&storage.ReserveSDRRepoRequest{})
		if r.source == sdrDevice {
			req = &storage.ReserveDeviceSDRRepoRequest{}
		}
		// A BMC that gives no reservations needs none.
		if err := r.ask.call(req, &r.reservation); errors.Is(err, errMalformed) || err != nil && !isRecordError(err) {
			return 0, nil, err
		}
		r.reserved = true
	}
	next, head, err := r.part(id, 0, sdrHeader)
	if err != nil {
		return 0, nil, err
	}
	if len(head) != sdrHeader {
		return next, nil, fmt.Errorf("%w: a record's header has %s: wanted %d", errMalformed, prose.Count(len(head), "byte"), sdrHeader)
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
			return next, nil, fmt.Errorf("%w: it gives a record of %d bytes in parts that reach no byte behind 255", errMalformed, size)
		}
		want := min(r.chunk, size-len(record))
		_, b, err := r.part(id, len(record), want)
		switch {
		case err != nil:
			return next, nil, err
		case len(b) < min(want, leastChunk) || len(b) > want:
			return next, nil, fmt.Errorf("%w: of %s it gave %d", errMalformed, prose.Count(want, "byte"), len(b))
		}
		record = append(record, b...)
	}
	record[4] = byte(len(record) - sdrHeader)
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
	get := &storage.GetSDRRequest{ReservationID: r.reservation.ReservationID, RecordID: id, ReadOffset: byte(at), ReadBytes: byte(n)}
	req := types.Request(get)
	if r.source == sdrDevice {
		req = (*storage.GetDeviceSDRRequest)(get)
	}
	var res storage.GetSDRResponse
	err = r.ask.call(req, &res)
	return res.NextRecordID, res.RecordData, err
}
