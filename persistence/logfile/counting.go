// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import "io"

// CountingWriter reports the progress of a snapshot.
type CountingWriter struct {
	io.Writer
	// Wrote is called with the bytes written so far, including those about to be written. Its error fails the write.
	Wrote func(bytes uint64) error

	bytes uint64
}

// Write implements io.Writer.
func (w *CountingWriter) Write(p []byte) (int, error) {
	w.bytes += uint64(len(p))
	if err := w.Wrote(w.bytes); err != nil {
		return 0, err
	}
	return w.Writer.Write(p)
}
