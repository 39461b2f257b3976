// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package answerfile

import (
	"bytes"
	"regexp"
	"slices"
)

// Name is a placeholder.
type Name string

// The placeholders. The request fixes the values of the first group, and the boot server those of the second.
const (
	Hostname Name = "__FERRITE_HOSTNAME__"
	IP       Name = "__FERRITE_IP__"
	Prefix   Name = "__FERRITE_PREFIX__"
	Netmask  Name = "__FERRITE_NETMASK__"
	Gateway  Name = "__FERRITE_GATEWAY__"
	DNS      Name = "__FERRITE_DNS__"
	MAC      Name = "__FERRITE_MAC__"

	AnswerURL  Name = "__FERRITE_ANSWER_URL__"
	StartedURL Name = "__FERRITE_STARTED_URL__"
	DoneURL    Name = "__FERRITE_DONE_URL__"
	FailedURL  Name = "__FERRITE_FAILED_URL__"
)

// All lists the placeholders.
func All() []Name {
	return []Name{Hostname, IP, Prefix, Netmask, Gateway, DNS, MAC, AnswerURL, StartedURL, DoneURL, FailedURL}
}

// MaxSize is the most bytes that an answer file may have.
const MaxSize = 128 << 10

const start = "__FERRITE_"

// placeholder also matches a misspelled one, so that it can be refused.
var placeholder = regexp.MustCompile(`(?i:__FERR?ITE_)(?:[A-Za-z0-9]+_)*[A-Za-z0-9]+_{0,2}`)

// encoding says how a file stores an ASCII character: in width bytes, of which all but the one at offset are zero.
type encoding struct{ width, offset int }

// encodingOf judges by the first placeholder, because files in UTF-16 need not begin with a byte order mark.
func encodingOf(file []byte) encoding {
	little := encoding{width: 2}.encode(start)
	if at := bytes.Index(file, little[:len(little)-1]); at >= 0 {
		return encoding{2, at % 2}
	}
	return encoding{width: 1}
}

func (e encoding) encode(text string) []byte {
	out := make([]byte, len(text)*e.width)
	for i := range len(text) {
		out[i*e.width+e.offset] = text[i]
	}
	return out
}

// narrow returns one byte for each code unit, with a blank for those outside ASCII.
func (e encoding) narrow(file []byte) []byte {
	out := make([]byte, len(file)/e.width)
	for i := range out {
		unit := file[i*e.width : (i+1)*e.width]
		if out[i] = unit[e.offset]; out[i] > '~' || e.width == 2 && unit[1-e.offset] != 0 {
			out[i] = ' '
		}
	}
	return out
}

// Names returns the placeholders of a file, sorted, also those that are not among All.
func Names(file []byte) (names []Name) {
	for _, name := range placeholder.FindAll(encodingOf(file).narrow(file), -1) {
		names = append(names, Name(name))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Fill returns a file with the values, which must be ASCII, in place of their placeholders. Other placeholders stay.
func Fill(file []byte, values map[Name]string) []byte {
	e := encodingOf(file)
	text, copied := e.narrow(file), 0
	out := make([]byte, 0, len(file))
	for _, at := range placeholder.FindAllIndex(text, -1) {
		if value, known := values[Name(text[at[0]:at[1]])]; known {
			out, copied = append(append(out, file[copied:at[0]*e.width]...), e.encode(value)...), at[1]*e.width
		}
	}
	return append(out, file[copied:]...)
}
