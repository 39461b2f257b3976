// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/sys/unix"
	"golang.org/x/term"
)

// CanAnswer reports whether a question reaches a terminal, even a dumb one, and its answer comes from one.
func CanAnswer(in io.Reader, errs io.Writer) bool {
	input, _ := in.(io.Writer)
	return term.IsTerminal(descriptor(input)) && term.IsTerminal(descriptor(errs))
}

// Typed reports whether a person has typed this command and can answer it. Its input and errors must be a terminal, and it must
// lead the process group in the foreground: an interactive shell gives each command a group, while a script keeps its commands in its own.
func Typed(in io.Reader, errs io.Writer) bool {
	if !CanAnswer(in, errs) {
		return false
	}
	if sudo, ok := outerSudo(); ok { // sudo makes a new group or not, by its settings and regardless of who has started it
		return sudo.group == sudo.id && sudo.foreground == sudo.id
	}
	input, _ := in.(io.Writer)
	foreground, err := unix.IoctlGetInt(descriptor(input), unix.TIOCGPGRP)
	return err == nil && foreground == os.Getpid() && unix.Getpgrp() == os.Getpid()
}

// process is the start of /proc/PID/stat.
type process struct {
	name              string
	id, parent, group int
	foreground        int // the group in the foreground of its terminal
}

// outerSudo returns the first process of the sudo command that runs this program directly, if there is one.
func outerSudo() (sudo process, found bool) {
	for id := os.Getppid(); ; id = sudo.parent {
		p, err := readProcess(id)
		if err != nil || p.name != "sudo" {
			return sudo, found
		}
		sudo, found = p, true
	}
}

func readProcess(id int) (process, error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", id))
	if err != nil {
		return process{}, err
	}
	_, rest, _ := strings.Cut(string(stat), "(")
	name, rest, _ := strings.Cut(rest, ") ")
	p := process{name: name, id: id}
	_, err = fmt.Sscan(rest, new(string), &p.parent, &p.group, new(int), new(int), &p.foreground)
	return p, err
}
