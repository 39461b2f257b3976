// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package toyshell

import (
	"bytes"
	"fmt"
	"time"
	"unicode/utf8"
)

const (
	maxTypeAhead = 16 << 10
	maxLine      = 4096
	maxRun       = 16 << 10 // Run pauses after so much output
	ctrlC        = 0x03
	ctrlU        = 0x15
)

// Machine is a computer as its serial line shows it. The zero value is powered off.
type Machine struct {
	Name string

	on      bool
	afterCR bool
	input   []byte // typed, not read yet
	line    []byte
	out     []byte
	job     job
}

// job prints a number of lines at a steady pace. The shell reads no input meanwhile.
type job struct {
	text        func(i int) string // nil = no job runs
	done, lines int
	pace        time.Duration
	due         time.Time
}

// Resume puts the machine at its prompt without output, as if it had booted long ago.
func (m *Machine) Resume() { *m = Machine{Name: m.Name, on: true, out: m.out} }

// Off cuts the power: the machine prints nothing and ignores input.
func (m *Machine) Off() { *m = Machine{Name: m.Name} }

// Type queues input for the next Run. Ctrl-C ends the running command at once.
func (m *Machine) Type(b []byte) {
	if !m.on {
		return
	}
	if i := bytes.IndexByte(b, ctrlC); i >= 0 && m.job.text != nil {
		m.job, m.input, b = job{}, nil, b[i:]
	}
	m.input = append(m.input, b[:min(len(b), maxTypeAhead-len(m.input))]...)
}

// Break is a serial break, which the machine answers with a line.
func (m *Machine) Break() {
	if m.on && len(m.out) < maxRun {
		m.printf("\r\nsysrq: break received\r\n")
	}
}

// Run returns what the machine has printed until now, and when it prints more; zero = it waits for input.
func (m *Machine) Run(now time.Time) (out []byte, next time.Time) {
	next = m.work(now)
	out, m.out = m.out, nil
	return out, next
}

func (m *Machine) work(now time.Time) time.Time {
	for len(m.out) < maxRun {
		switch j := &m.job; {
		case j.text != nil && j.done == j.lines:
			m.job = job{}
			m.prompt()
		case j.text != nil && j.due.After(now):
			return j.due
		case j.text != nil:
			m.printf("%s\r\n", j.text(j.done))
			j.done, j.due = j.done+1, j.due.Add(j.pace)
		case len(m.input) > 0:
			c := m.input[0]
			m.input = m.input[1:]
			m.key(now, c)
		default:
			m.input = nil
			return time.Time{}
		}
	}
	return now
}

func (m *Machine) key(now time.Time, c byte) {
	afterCR := m.afterCR
	m.afterCR = c == '\r'
	switch {
	case c == '\n' && afterCR:
	case c == '\r' || c == '\n':
		line := string(m.line)
		m.line = nil
		m.printf("\r\n")
		if m.execute(now, line); m.job.text == nil {
			m.prompt()
		}
	case c == ctrlC:
		m.line = nil
		m.printf("^C\r\n")
		m.prompt()
	case c == ctrlU:
		for len(m.line) > 0 {
			m.erase()
		}
	case c == '\b' || c == 0x7f:
		m.erase()
	case c >= ' ' && len(m.line) < maxLine:
		m.line, m.out = append(m.line, c), append(m.out, c)
	}
}

func (m *Machine) erase() {
	if _, size := utf8.DecodeLastRune(m.line); size > 0 {
		m.line = m.line[:len(m.line)-size]
		m.printf("\b \b")
	}
}

func (m *Machine) prompt() { m.printf("%s:~# ", m.Name) }

func (m *Machine) printf(format string, args ...any) { m.out = fmt.Appendf(m.out, format, args...) }
