// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"io"
	"sync/atomic"
)

// Output is a command's standard output, which remembers whether it was used.
type Output struct {
	To   io.Writer
	used atomic.Bool
}

func (o *Output) Write(b []byte) (int, error) {
	o.used.Store(true)
	return o.To.Write(b)
}

// Used reports whether anything was written.
func (o *Output) Used() bool { return o.used.Load() }

// unwrapped returns the writer behind an Output, which may be a terminal.
func unwrapped(w io.Writer) io.Writer {
	if output, ok := w.(*Output); ok {
		return output.To
	}
	return w
}
