// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package users

import (
	"errors"
	"slices"
	"strings"

	"ferrite/test/safety/internal/timeline"
)

// This file notices that Ferrite takes a machine for another.

// These are in the errors about a foreign agent or installer, about disks, about another machine, and about a command that was kept from it.
const (
	foreignAgent     = "the agent seems to run on"
	foreignInstaller = "network card seems to be in"
	keptFromDisks    = "the step was not begun"
	acceptMachineKey = "accept_machine"
	keptFromMachine  = "it has another machine than the node"
)

// noteStop reads a new last_error. It is all that is left of a short stop, and of a foreign agent.
func (u *user) noteStop(lastError string) {
	if u.Pair.Unattended { // H7 judges its stops by the work that they prevent
		return
	}
	agent := strings.Contains(lastError, foreignAgent) || strings.Contains(lastError, foreignInstaller)
	disks := !agent && strings.Contains(lastError, keptFromDisks)
	machine := strings.Contains(lastError, acceptMachineKey) || strings.Contains(lastError, keptFromMachine)
	if agent || disks || machine {
		u.cfg.Log.Add(u.Index, timeline.Stopped{Agent: agent, Disks: disks, Text: lastError})
	}
}

// stop returns why the node waits for the acceptance of a machine; "" = it does not.
func (u *user) stop() (reason string, _ error) { return u.obstacle("wrong_machine", "new_machine") }

// isDoubted reports whether Ferrite doubts the node's record. The laws decide whether it may.
func (u *user) isDoubted() bool {
	reason, _ := u.obstacle("doubt", "may_be_in_use") // its caller tries again
	return reason != ""
}

// obstacle returns the reason of the node's first obstacle of some kinds; "" = it has none.
func (u *user) obstacle(kinds ...string) (reason string, _ error) {
	var list struct {
		Obstacles []struct {
			Kind   string `json:"kind"`
			Node   string `json:"other_node_uuid"`
			Reason string `json:"reason"`
		} `json:"obstacles"`
	}
	err := u.get("/v1/x/nodes/"+u.UUID()+"/obstacles", &list)
	for _, o := range list.Obstacles {
		if o.Node == "" && slices.Contains(kinds, o.Kind) {
			return o.Reason, nil
		}
	}
	if errors.Is(err, errMissing) { // older releases have no such list
		return "", nil
	}
	return "", err
}
