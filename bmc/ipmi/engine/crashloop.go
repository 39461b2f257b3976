// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"
)

// A killed process leaves a session in every BMC for a minute. Two such starts within that time are allowed, which takes three
// slots with the session of an earlier long-lived process. The next start opens sessions for readings only after those of the older
// start have expired. One of the usual four slots stays free for operators.
const (
	startsMost = 2
	startsTime = 63 * time.Second // sessions without traffic end after 60 s, +-3 (IPMI v2.0, section 6.12.15)
)

// startAccount is this start's entry in the starts file.
type startAccount struct {
	file string
	from time.Time // sessions are opened for readings from then on; zero = at once
	mine string    // line of this start
}

// noteStart records a start and returns when sessions may be opened. The file has a line for each start that did not end properly:
// the time from which it opened sessions.
func noteStart(file string, now time.Time) (startAccount, error) {
	s := startAccount{file: file}
	if file == "" {
		return s, nil
	}
	times, err := readStarts(file)
	if err != nil {
		return s, err
	}
	times = slices.DeleteFunc(times, func(t time.Time) bool { return t.After(now) || now.Sub(t) > startsTime }) // these never opened sessions, or their sessions expired
	slices.SortFunc(times, time.Time.Compare)
	at := now
	if n := len(times); n >= startsMost {
		at = times[n-startsMost].Add(startsTime)
		s.from = at
	}
	times = append(times, at)
	s.mine = at.UTC().Format(time.RFC3339Nano)
	return s, writeStarts(file, times)
}

// end removes this start from the file, because its sessions are closed.
func (s startAccount) end() error {
	if s.file == "" {
		return nil
	}
	times, err := readStarts(s.file)
	if err != nil {
		return err
	}
	return writeStarts(s.file, slices.DeleteFunc(times, func(t time.Time) bool { return t.UTC().Format(time.RFC3339Nano) == s.mine }))
}

// readStarts reads the file. It skips malformed lines, which must not prevent a start.
func readStarts(file string) ([]time.Time, error) {
	b, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("account of starts: %w", err)
	}
	var out []time.Time
	for line := range strings.Lines(string(b)) {
		if t, err := time.Parse(time.RFC3339Nano, strings.TrimSpace(line)); err == nil {
			out = append(out, t)
		}
	}
	return out, nil
}

// writeStarts rewrites the file without fsync: its entries expire after a minute.
func writeStarts(file string, times []time.Time) error {
	var b strings.Builder
	for _, t := range times {
		b.WriteString(t.UTC().Format(time.RFC3339Nano) + "\n")
	}
	if err := os.WriteFile(file+".new", []byte(b.String()), 0o600); err != nil {
		return fmt.Errorf("account of starts: %w", err)
	}
	if err := os.Rename(file+".new", file); err != nil {
		return fmt.Errorf("account of starts: %w", err)
	}
	return nil
}
