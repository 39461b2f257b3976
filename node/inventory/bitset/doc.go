// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package bitset is a set of small numbers that takes one bit for each, in memory and in JSON.
//
// # Usage
//
//	var s bitset.Set
//	s.Add(7)
//
// # Concurrency
//
// A Set is a slice: clone one that others may read before you change it.
//
// # Failure
//
// A negative number panics.
package bitset

import (
	"bytes"
	"iter"
	"math/bits"
)

// Set has the number i as bit i%8 of byte i/8. Its last byte is never zero.
type Set []byte

// Has reports whether the set contains a number.
func (s Set) Has(i int) bool { return i/8 < len(s) && s[i/8]&(1<<(i%8)) != 0 }

// Add puts a number into the set.
func (s *Set) Add(i int) {
	if missing := i/8 + 1 - len(*s); missing > 0 {
		*s = append(*s, make([]byte, missing)...)
	}
	(*s)[i/8] |= 1 << (i % 8)
}

// Remove takes a number out of the set.
func (s *Set) Remove(i int) {
	if s.Has(i) {
		(*s)[i/8] &^= 1 << (i % 8)
		*s = bytes.TrimRight(*s, "\x00")
	}
}

// Len counts the numbers.
func (s Set) Len() (n int) {
	for _, b := range s {
		n += bits.OnesCount8(b)
	}
	return n
}

// All yields the numbers in rising order.
func (s Set) All() iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := range 8 * len(s) {
			if s.Has(i) && !yield(i) {
				return
			}
		}
	}
}
