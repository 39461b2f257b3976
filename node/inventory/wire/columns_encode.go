// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"ferrite/internal/text/jsontext"
	"ferrite/node"
)

// CodeDigits are the digits of a column's codes, for the values 0 to 63. The most significant digit comes first.
const CodeDigits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"

const (
	maxColumnBytes = 64 << 20 // of all columns together

	// blockNodes is the number of nodes that all columns read before they move on. A block stays in the CPU's cache; the fleet does not.
	blockNodes = 32
)

// AppendColumns appends the members count, uuids and columns to an object that has members already. docs/reference/NOTIFICATIONS.md has the format.
func AppendColumns(b []byte, v *View, nodes []*node.Node, fields []*Field[node.Node]) ([]byte, error) {
	columns := make([]columnEncoder, len(fields))
	for i, f := range fields {
		if f.Name == "name" {
			columns[i] = &nameColumn{lines: make([]byte, 0, 16*len(nodes))}
		} else {
			columns[i] = &dictionaryColumn{field: f, view: v, total: len(nodes), index: map[string]int{}}
		}
	}
	b = slices.Grow(b, len(nodes)*(52+len(fields)))
	b = strconv.AppendInt(append(b, `,"count":`...), int64(len(nodes)), 10)
	b = append(b, `,"uuids":"`...)
	for block := range slices.Chunk(nodes, blockNodes) {
		for _, n := range block {
			for part := range strings.SplitSeq(n.UUID, "-") {
				b = append(b, part...)
			}
		}
		size := len(b)
		for i, c := range columns {
			if size += c.add(block); size > maxColumnBytes {
				return nil, invalid("With the field %s the answer has more than %d MB: ask for fewer fields or nodes, or page through GET /v1/nodes.", Shown(fields[i].Name), maxColumnBytes>>20)
			}
		}
	}
	b = append(b, `","columns":{`...)
	for i, c := range columns {
		if i > 0 {
			b = append(b, ',')
		}
		b = c.appendTo(append(AppendString(b, fields[i].Name), ':'))
	}
	return append(b, '}'), nil
}

// columnEncoder collects one field of all nodes.
type columnEncoder interface {
	// add reads the next nodes and returns the encoded size of the column so far.
	add(nodes []*node.Node) int
	appendTo(b []byte) []byte
}

// nameColumn has a line for each node. Names are unique, so a dictionary would save nothing.
type nameColumn struct{ lines []byte }

func (c *nameColumn) add(nodes []*node.Node) int {
	for _, n := range nodes {
		c.lines = append(jsontext.AppendEscaped(c.lines, n.Name), `\n`...)
	}
	return len(c.lines)
}

func (c *nameColumn) appendTo(b []byte) []byte {
	return append(append(append(b, `{"lines":"`...), c.lines...), `"}`...)
}

// dictionaryColumn has each distinct value once, and for each node the index of its value.
type dictionaryColumn struct {
	field        *Field[node.Node]
	view         *View
	added, total int // nodes

	values []byte // JSON, separated by commas
	index  map[string]int
	codes  []int // nil while all nodes have the same value

	last, spare []byte // the last node's value, and a buffer for the next one's
	lastCode    int
}

func (c *dictionaryColumn) add(nodes []*node.Node) int {
	last, value := c.last, c.spare
	for i, n := range nodes {
		if value = c.field.Show(value[:0], c.view, n); !bytes.Equal(value, last) {
			c.lastCode = c.codeOf(value)
			last, value = value, last
		}
		if c.lastCode != 0 {
			c.codes[c.added+i] = c.lastCode
		}
	}
	c.last, c.spare = last, value
	c.added += len(nodes)
	return len(c.values) + c.added*c.width()
}

func (c *dictionaryColumn) codeOf(value []byte) int {
	if code, known := c.index[string(value)]; known {
		return code
	}
	code := len(c.index)
	if code == 1 {
		c.codes = make([]int, c.total)
	}
	if code > 0 {
		c.values = append(c.values, ',')
	}
	c.index[string(value)], c.values = code, append(c.values, value...)
	return code
}

// width is the number of digits in a code.
func (c *dictionaryColumn) width() (digits int) {
	for 1<<(6*digits) < len(c.index) {
		digits++
	}
	return digits
}

func (c *dictionaryColumn) appendTo(b []byte) []byte {
	width := c.width()
	b = append(append(b, `{"values":[`...), c.values...)
	b = append(strconv.AppendInt(append(b, `],"width":`...), int64(width), 10), `,"codes":"`...)
	for _, code := range c.codes {
		for digit := width - 1; digit >= 0; digit-- {
			b = append(b, CodeDigits[code>>(6*digit)&63])
		}
	}
	return append(b, `"}`...)
}
