// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machines

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
)

// Ports is the number of a machine's network ports.
const Ports = 4

// machine draws the values of one server.
type machine struct {
	*rand.Rand
	source *rand.ChaCha8
	index  int
}

// newMachine seeds a machine. The part keeps the values of one machine independent of each other.
func newMachine(index int, part string) machine {
	var seed [32]byte
	binary.LittleEndian.PutUint64(seed[:], uint64(index))
	copy(seed[8:], part)
	source := rand.NewChaCha8(seed)
	return machine{rand.New(source), source, index}
}

func (m machine) bytes(n int) []byte {
	b := make([]byte, n)
	_, _ = m.source.Read(b) // it never fails
	return b
}

func (m machine) hex(bytes int) string { return hex.EncodeToString(m.bytes(bytes)) }

func (m machine) serial(length int) string {
	const letters = "0123456789ABCDEFGHJKLMNPQRSTUVWXYZ"
	b := make([]byte, length)
	for i := range b {
		b[i] = letters[m.IntN(len(letters))]
	}
	return string(b)
}

func (m machine) uuid() string {
	return strings.Join([]string{m.hex(4), m.hex(2), m.hex(2), m.hex(2), m.hex(6)}, "-")
}

// count is a JSON number below most.
func (m machine) count(most int) float64 { return float64(m.IntN(most)) }

func (m machine) oneOf(list ...string) string { return list[m.IntN(len(list))] }

// MAC returns the address of one of a machine's ports.
func MAC(index, port int) string {
	return fmt.Sprintf("3e:fd:%02x:%02x:%02x:%02x", index>>16&0xff, index>>8&0xff, index&0xff, port)
}

// Switch returns the chassis ID, the name and the port of the switch that one of a machine's ports is connected to.
func Switch(index, port int) (id, name, at string) {
	rack, side := index/40, port%2
	return fmt.Sprintf("76:83:ef:%02x:%02x:%02x", rack>>8&0xff, rack&0xff, side), fmt.Sprintf("leaf-r%05d-%d.dc1.example.net", rack, side),
		fmt.Sprintf("Ethernet%d/%d", index%40+1, port/2+1)
}

// gzipWriters take 700 KB each.
var gzipWriters = sync.Pool{New: func() any {
	z, _ := gzip.NewWriterLevel(nil, gzip.NoCompression) // the level is valid
	return z
}}

// Drive returns a config drive as clients send it, gzipped and in base64. The text has about size bytes, and its content is random.
func Drive(index, size int) string {
	const framing = 32 // of gzip
	content := newMachine(index, "drive").bytes(max(size/4*3-framing, 16))
	content[0] = 0 // it must not be mistaken for a script
	var packed bytes.Buffer
	packed.Grow(size)
	z := gzipWriters.Get().(*gzip.Writer)
	defer gzipWriters.Put(z)
	z.Reset(&packed)
	_, _ = z.Write(content) // writes to a buffer cannot fail
	_ = z.Close()
	return base64.StdEncoding.EncodeToString(packed.Bytes())
}
