// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jsonvalue

import "encoding/json"

// reader walks JSON without white space. Its methods report false for all that they do not know, valid or not.
type reader struct {
	Decoder
	data      []byte
	at, depth int
	expected  int // members of the next object: in a list, as many as the one before has
}

// peek returns the next byte, and 0 at the end.
func (r *reader) peek() byte {
	if r.at < len(r.data) {
		return r.data[r.at]
	}
	return 0
}

// next takes a byte if it comes next.
func (r *reader) next(c byte) bool {
	found := r.peek() == c
	if found {
		r.at++
	}
	return found
}

// word takes a text if it comes next. Comparing the last byte first rules out most labels of fields.
func (r *reader) word(w string) bool {
	end := r.at + len(w)
	found := end <= len(r.data) && r.data[end-1] == w[len(w)-1] && string(r.data[r.at:end]) == w
	if found {
		r.at = end
	}
	return found
}

// members calls read for each member of an object or a list.
func (r *reader) members(open, end byte, read func() bool) bool {
	if r.depth++; r.depth > maxDepth || !r.next(open) {
		return false
	}
	if r.peek() != end {
		for more := true; more; more = r.next(',') {
			if !read() {
				return false
			}
		}
	}
	r.depth--
	return r.next(end)
}

// literal marks the ASCII characters that stand for themselves in a string.
var literal = func() (table [256]bool) {
	for c := ' '; c <= '~'; c++ {
		table[c] = c != '"' && c != '\\'
	}
	return table
}()

// plainText takes a string of such characters, and returns them.
func (r *reader) plainText() ([]byte, bool) {
	if r.peek() != '"' {
		return nil, false
	}
	rest := r.data[r.at+1:]
	for i, c := range rest {
		if literal[c] {
			continue
		}
		if c != '"' {
			break
		}
		r.at += i + 2
		return rest[:i], true
	}
	return nil, false
}

// number takes a number; nil = there is no valid one.
func (r *reader) number() []byte {
	start := r.at
	r.next('-')
	ok := r.next('0') || r.digits()
	if r.next('.') {
		ok = ok && r.digits()
	}
	if r.next('e') || r.next('E') {
		_ = r.next('+') || r.next('-')
		ok = ok && r.digits()
	}
	if !ok {
		return nil
	}
	return r.data[start:r.at]
}

func (r *reader) digits() bool {
	start := r.at
	for '0' <= r.peek() && r.peek() <= '9' {
		r.at++
	}
	return r.at > start
}

// token takes a valid value, and returns its text.
func (r *reader) token() ([]byte, bool) {
	start := r.at
	ok := r.skip()
	return r.data[start:r.at], ok
}

func (r *reader) skip() bool {
	switch r.peek() {
	case '"':
		return r.skipText()
	case '{':
		return r.members('{', '}', func() bool { return r.skipText() && r.next(':') && r.skip() })
	case '[':
		return r.members('[', ']', r.skip)
	default:
		isLiteral := r.word("true") || r.word("false") || r.word("null")
		return isLiteral || r.number() != nil
	}
}

func (r *reader) skipText() bool {
	if _, ok := r.plainText(); ok {
		return true
	}
	if r.peek() != '"' {
		return false
	}
	for end := r.at + 1; end < len(r.data); end++ {
		switch r.data[end] {
		case '\\':
			end++
		case '"':
			token := r.data[r.at : end+1]
			r.at = end + 1
			return json.Valid(token)
		}
	}
	return false
}
