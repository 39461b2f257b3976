// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package users

import (
	"errors"
	"strings"

	"ferrite/bmc"
	"ferrite/client"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/test/safety/internal/timeline"
)

// This file notices that Ferrite takes a machine for another.

// acceptAgentKey is the key of driver_info that the error about a foreign agent names.
const acceptAgentKey = "accept_agent_of"

// noteStop reads a new last_error. It is all that is left of a short stop, and of a foreign agent.
func (u *user) noteStop(lastError string) {
	agent := strings.Contains(lastError, acceptAgentKey)
	if agent || strings.Contains(lastError, node.AcceptKey) || strings.Contains(lastError, bmc.ErrOtherMachine.Error()) {
		u.cfg.Log.Add(u.Index, timeline.Stopped{Agent: agent, Text: lastError})
	}
}

// stop returns why the node waits for the acceptance of a machine; "" = it does not.
func (u *user) stop() (reason string, _ error) {
	var list client.Obstacles
	err := u.get("/v1/x/nodes/"+u.UUID()+"/obstacles", &list)
	for _, o := range list.Obstacles {
		if o.Node == "" && gate.Kind(o.Kind).IsIdentity() {
			return o.Reason, nil
		}
	}
	if errors.Is(err, errMissing) { // older releases have no such list
		return "", nil
	}
	return "", err
}
