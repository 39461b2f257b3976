// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"net/http"
	"slices"
)

// setMember is PUT /v1/x/cluster/members/{conductor}: setSelf for clients that reach only one address, as browsers do.
func setMember(r *request) error {
	if r.s.cfg.SetMemberState == nil {
		return &routing{status: http.StatusNotFound}
	}
	args, err := r.arguments("state")
	if err != nil {
		return err
	}
	state, err := neededString(args, "state")
	if err != nil {
		return err
	}
	if !slices.Contains(SelfStates, state) {
		return invalid("Invalid state: wanted one of %v, found %.100q", SelfStates, state)
	}
	name := r.param(0)
	r.tell("action", "cluster", "state", state, "conductor", name)
	r.leave()
	ctx, cancel := context.WithTimeout(context.Background(), r.s.cfg.CommandWait)
	defer cancel()
	if err := r.s.cfg.SetMemberState(ctx, name, state); err != nil {
		return err
	}
	return r.document(map[string]string{"conductor": name, "state": state})
}
