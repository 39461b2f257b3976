// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sshline

import "slices"

// Way leads from a login to the console. One that is not direct and has no known shell takes no input.
type Way struct {
	Direct  bool    // the login is the console, and no shell is behind it
	Shells  []Shell // those whose prompt appears are tried in order
	Command string  // enters the console where no shell is known; "" = the login is watched
	QuitKey string  // how the BMC describes the keys that leave the console; "" = it does not
}

// Shell describes the command line of one firmware.
type Shell struct {
	Prompt  string   // a leading "\n" stands for the start of a line
	Command string   // enters the console
	Evict   string   // the command that ends another session's console; "" = there is none
	Sign    string   // is printed only once the console is attached; "" = none is known
	Escapes []string // each returns from the console to the prompt
}

// TakesInput reports whether typed bytes can be kept from the BMC's shell.
func (w Way) TakesInput() bool {
	hasSign := slices.ContainsFunc(w.Shells, func(s Shell) bool { return s.Sign != "" })
	return w.Direct || hasSign && w.knowsQuitKey()
}

func (w Way) knowsQuitKey() bool { return w.QuitKey == "" || escapesIn(w.QuitKey) != nil }
