// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"strconv"

	"ferrite/node"
)

// hardwareColumns show a node's summary. They are no fields of a node, because its ETag does not cover them (P7).
var hardwareColumns = map[string]func([]byte, *node.Summary) []byte{
	"vendor":            func(b []byte, s *node.Summary) []byte { return appendNullable(b, s.Vendor) },
	"model":             func(b []byte, s *node.Summary) []byte { return appendNullable(b, s.Model) },
	"serial":            func(b []byte, s *node.Summary) []byte { return appendNullable(b, s.Serial) },
	"cpus":              func(b []byte, s *node.Summary) []byte { return appendKnownCount(b, s.CPUs) },
	"memory_mb":         func(b []byte, s *node.Summary) []byte { return appendKnownCount(b, s.MemoryMB) },
	"firmware_versions": appendVersions,
}

func appendKnownCount(b []byte, count int) []byte {
	if count == 0 {
		return append(b, "null"...)
	}
	return strconv.AppendInt(b, int64(count), 10)
}

func appendVersions(b []byte, s *node.Summary) []byte {
	if len(s.Firmware) == 0 {
		return append(b, "null"...)
	}
	separator := byte('{')
	for _, f := range s.Firmware {
		b = AppendString(append(AppendString(append(b, separator), f.Component), ':'), f.Version)
		separator = ','
	}
	return append(b, '}')
}
