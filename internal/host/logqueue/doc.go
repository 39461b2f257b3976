// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package logqueue keeps a log's reader from stopping the program that writes the log.
//
// While the output keeps up, a call of the logger returns when its line is written, so a crash loses none. Once the oldest line has waited
// for a quarter of a second, callers stop waiting and lines gather in memory. Audit lines have room that no other line can take.
//
// # Usage
//
//	q := logqueue.New(os.Stderr, func(w io.Writer) slog.Handler { return slog.NewJSONHandler(w, nil) })
//	log := slog.New(q.Handler())
//	defer q.Flush(5 * time.Second)
//
// # Concurrency
//
// All methods may be called from any goroutine. One goroutine writes, and ends when no line waits.
//
// # Failure
//
// A line that finds no room, or whose write fails, is dropped and counted. A warning gives the numbers once the output has caught up.
package logqueue
