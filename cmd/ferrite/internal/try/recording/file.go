// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package recording

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"os"

	"ferrite/node"
)

const (
	format      = 1
	maxRecorded = 32 << 20 // bytes of answers
)

// File is the recording of one machine.
type File struct {
	Format     int               `json:"format"`
	Ferrite    string            `json:"ferrite"`             // the version that has made it
	Incomplete bool              `json:"incomplete,omitzero"` // there were more answers than it may hold
	Settings   map[string]string `json:"settings,omitempty"`  // keys of driver_info that decide what is read
	Report     any               `json:"report"`              // what the check has found, as JSON values
	GUID       node.GUID         `json:"ipmi_guid,omitzero"`  // of an IPMI login
	Redfish    []Redfish         `json:"redfish,omitempty"`   // in the order of their first occurrence
	IPMI       []IPMI            `json:"ipmi,omitempty"`      // likewise
}

// Failure says why a Redfish request has no answer.
type Failure string

// The failures.
const (
	Lost     Failure = "no answer"
	Unusable Failure = "unusable answer" // it was too large, or not HTTP
)

// Redfish is a request and its answer.
type Redfish struct {
	Method  string            `json:"method"`
	Path    string            `json:"path"`             // with the query
	Repeats int               `json:"repeats,omitzero"` // how often the next requests of this kind got the same answer
	Failure Failure           `json:"failure,omitzero"`
	Status  int               `json:"status,omitzero"`
	Headers map[string]string `json:"headers,omitempty"`
	Body    map[string]any    `json:"body,omitzero"`
	Text    string            `json:"text,omitzero"` // a body that is no JSON object
}

// IPMI is a command and its answer.
type IPMI struct {
	Request Bytes `json:"request"` // network function with the LUN in its upper two bits, command, data
	Answer  Bytes `json:"answer"`  // completion code, data; empty = none came
}

// Bytes are written in hexadecimal.
type Bytes []byte

// MarshalText implements encoding.TextMarshaler.
func (b Bytes) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, b), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (b *Bytes) UnmarshalText(text []byte) (err error) {
	*b, err = hex.AppendDecode(nil, text)
	return err
}

// Write writes the file for people to read.
func (f *File) Write(to io.Writer) error {
	encoder := json.NewEncoder(to)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", " ")
	return encoder.Encode(f)
}

// Load reads a file, which may come from a stranger or have been edited.
func Load(name string) (*File, error) {
	in, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	var f File
	decoder := json.NewDecoder(&meter{from: in})
	decoder.UseNumber()
	err = decoder.Decode(&f)
	const wanted = `wanted a file from "ferrite bmc check --record"`
	switch {
	case f.Format > format:
		return nil, fmt.Errorf("%s has format %d, and this version reads format %d: use a newer Ferrite", name, f.Format, format)
	case err != nil:
		return nil, fmt.Errorf("%s: %w; %s", name, err, wanted)
	case f.Format != format || len(f.Redfish)+len(f.IPMI) == 0:
		return nil, fmt.Errorf("%s holds no recording: %s", name, wanted)
	}
	for _, x := range f.Redfish {
		if x.Failure == "" && (x.Status < 200 || x.Status > 999) {
			return nil, fmt.Errorf("%s: the answer to %.100q has status %d: wanted 200 to 999", name, x.Path, x.Status)
		}
	}
	return &f, nil
}
