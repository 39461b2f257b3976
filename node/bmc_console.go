// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// Phases of a console operation (spec console.md sections 2 and 3).
const (
	ConsoleStart   = "start"   // the user enables the console
	ConsoleStop    = "stop"    // the user disables the console
	ConsoleRestore = "restore" // it was enabled before this conductor owned the node (N4)
)

// ConsoleSession is a key of driver_internal_info. Its value changes each time a graphical console is enabled, which voids earlier URLs.
const ConsoleSession = "console_session"

// ConsoleLost reports whether a console is wanted but was not started by self.
func (d Drivers) ConsoleLost(n *Node, self Owner) bool {
	return n.ConsoleWanted && d.Serves(n, "console") && (!n.ConsoleEnabled || n.Owner.Incarnation != self.Incarnation)
}

// RestoreLine says that a wanted console, or its serial line, is not open on this conductor (N4). Only the node's actor sends it.
type RestoreLine struct{}

// MsgName names the message.
func (RestoreLine) MsgName() string { return "RestoreLine" }

// RestoresConsole reports whether the operation under way is an attempt to restore the console.
func (n *Node) RestoresConsole() bool {
	return n.Intent != nil && n.Intent.Verb == VerbConsole && n.Intent.Phase == ConsoleRestore
}

// RetriesLine reports whether the operation under way repeats a failed attempt to restore the console.
func (n *Node) RetriesLine() bool {
	return n.ConsoleError != "" && n.RestoresConsole()
}

// SSHConsole is what a node remembers of its BMC's SSH server (S23). It is replaced, never changed.
type SSHConsole struct {
	HostKey string   // the fingerprint of the only key that gets the password
	Board   Identity `json:",omitzero"` // the node's machine when that key was last seen
	Shell   bool     `json:",omitzero"` // the way to the console leads through the BMC's own shell
	Refused *Refusal `json:",omitzero"` // nil = no login was refused since one was accepted or changed
}

// AcceptHostKey is the key of driver_info by which a PATCH replaces SSHConsole.HostKey. It is never stored.
const AcceptHostKey = "accept_host_key"

// SSHSeen reports what a BMC's SSH server has shown. Its fields are those of SSHConsole.
type SSHSeen struct {
	HostKey string
	Shell   bool
	Refused *Refusal
}

// MsgName names the message.
func (SSHSeen) MsgName() string { return "SSHSeen" }
