// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fair

import (
	"encoding/binary"
	"hash/fnv"
)

// Class says how urgent work is. Conductors send its number to each other.
type Class uint8

// The classes, the most urgent first.
const (
	Request   Class = iota // a single request, or the upkeep of the cluster
	Job                    // a part of a request for many nodes
	Automatic              // nobody has asked for it
	Classes                // how many there are
)

// String returns the name that metrics use.
func (c Class) String() string { return [Classes]string{"request", "job", "automatic"}[c] }

// Line is where a piece of work waits. Work of one line keeps its order.
type Line struct {
	Caller uint32 // see Caller; 0 = the conductor
	Class  Class
	// Continues says that the work belongs to an operation that has begun. It goes before its caller's new operations, so that those
	// begin only as fast as others end.
	Continues bool
}

// Caller returns the number of the caller with these names. Callers that get the same number share their turns, and nothing else.
func Caller(names ...string) uint32 {
	h := fnv.New32a()
	for _, name := range names {
		_, _ = h.Write([]byte(name)) // it never fails
	}
	return h.Sum32()
}

// LineSize is the number of bytes that Append adds.
const LineSize = 6

// Append encodes a line.
func (l Line) Append(b []byte) []byte {
	var continues byte
	if l.Continues {
		continues = 1
	}
	return append(binary.BigEndian.AppendUint32(b, l.Caller), byte(l.Class), continues)
}

// CutLine decodes the line at the start of b, and returns the rest. That is empty if b is too short. An unknown class is the least urgent.
func CutLine(b []byte) (l Line, rest []byte) {
	if len(b) < LineSize {
		return l, nil
	}
	return Line{Caller: binary.BigEndian.Uint32(b), Class: min(Class(b[4]), Automatic), Continues: b[5] != 0}, b[LineSize:]
}
